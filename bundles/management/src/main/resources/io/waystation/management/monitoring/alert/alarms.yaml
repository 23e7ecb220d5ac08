# The catalog of alarms. AlarmType describes the fields. Among alarms of one severity, the earlier
# one is the more urgent. After a change, regenerate docs/reference/alarms.md with ReferenceTest.

# Availability
- name: NO_NAME_SERVER
  severity: critical
  scope: cluster
  condition: no name server is reachable
  en:
    title: No name server
    message: No name server is reachable
    remedy: Start a node that has the name server role.
  zh:
    title: 没有可用的 NameServer
    message: 所有 NameServer 均不可达
    remedy: 请启动具有 NameServer 角色的节点。
  page: nodes
  manual: tasks/troubleshooting.md#symptoms
  hides: [cluster, node, replica, group, queue]
  ownKind: true

- name: NO_CONTROLLER
  severity: critical
  scope: cluster
  condition: the controller has no leader
  en:
    title: No controller leader
    message: The controller has no leader, so failover is unavailable
    remedy: Start a majority of the voters.
  zh:
    title: 控制器没有 Leader
    message: 控制器没有 Leader，无法进行故障切换
    remedy: 请启动多数投票节点。
  page: nodes
  manual: tasks/recovery.md#lost-quorum
  hides: [group, replica]
  ownKind: true

- name: NO_MASTER
  severity: critical
  scope: group
  condition: a broker group has no master
  en:
    title: No master
    message: Broker group {of} has no master
    remedy: Start the group's nodes. If no in-sync replica can return, run an unclean election.
  zh:
    title: 没有主节点
    message: Broker 组 {of} 没有主节点
    remedy: 请启动该组的节点。若同步副本均无法恢复，请强制选举。
  page: broker-groups/details?name={group}
  manual: tasks/recovery.md#unclean-election
  hides: [queue]
  ownKind: true

- name: GROUP_UNAVAILABLE
  severity: critical
  scope: node
  condition: a master fails the [probes](../tasks/monitoring.md#probes) of other nodes; `subject` is the group
  en:
    title: Broker group unavailable
    message: The master of broker group {subject} on node {of} does not serve clients
    remedy: Correct the cause that the probe reports.
  zh:
    title: Broker 组不可用
    message: Broker 组 {subject} 在节点 {of} 上的主节点无法为客户端提供服务
    remedy: 请排除探测报告的原因。
  page: broker-groups/details?name={subject}
  manual: tasks/monitoring.md#probes
  hides: [queue]
  ownKind: true

- name: CLIENT_PORT_UNREACHABLE
  severity: error
  scope: node
  condition: other nodes can no longer connect to a replica's client port, or reject its certificate; `subject` is the address
  en:
    title: Client port unreachable
    message: The client port {subject} of node {of} is unreachable
    remedy: Check the firewall and the node's certificate.
  zh:
    title: 客户端端口不可达
    message: 节点 {of} 的客户端端口 {subject} 不可达
    remedy: 请检查防火墙和节点证书。
  page: nodes/details?name={node}
  manual: tasks/monitoring.md#probes
  causedByRestart: true
  ownKind: true

- name: NODE_SILENT
  severity: critical
  scope: node
  condition: none of a node's replicas responds, or a node without replicas is disconnected
  en:
    title: Node unreachable
    message: Node {of} is unreachable
    remedy: Start the node, or replace it if it is lost.
  zh:
    title: 节点不可达
    message: 节点 {of} 不可达
    remedy: 请启动该节点；若已丢失，请替换。
  page: nodes
  manual: tasks/cluster.md#replace-a-node
  hides: [node, replica]
  causedByRestart: true
  ownKind: true

- name: PLANNED_RESTART
  severity: info
  scope: cluster
  condition: an operator restarts nodes; only notification receivers get it
  en:
    title: Planned restart
    message: Planned restart by {subject}, beginning with node {of}. A restarted node is reported only if it is not back in {value} minutes
    remedy: No action is needed.
  zh:
    title: 计划内重启
    message: 用户 {subject} 发起了计划内重启，从节点 {of} 开始。节点在 {value} 分钟内未恢复才会告警
    remedy: 无需处理。
  page: nodes
  manual: tasks/monitoring.md#planned-restarts

- name: REPEATED_ELECTIONS
  severity: warning
  scope: node
  condition: the node lost a mastership twice in an hour without a crash
  en:
    title: Repeated elections
    message: Node {node} has lost a mastership {value} times within an hour, without a crash
    remedy: Remove the cause, or raise the failure detection time.
  zh:
    title: 频繁选举
    message: 节点 {node} 在一小时内 {value} 次失去主节点身份，但并未崩溃
    remedy: 请排除原因，或增大故障检测时间。
  page: configuration
  command: waystation config set cluster.failureDetectionMs=TIME
  manual: concepts/high-availability.md#failure-detection

- name: FLOATING_ADDRESS
  severity: error
  scope: replica
  condition: the master cannot use its floating address
  en:
    title: Floating address unusable
    message: The master of broker group {group} on node {node} cannot use its floating address
    remedy: Check the address and the node's network privileges.
  zh:
    title: 浮动地址不可用
    message: Broker 组 {group} 在节点 {node} 上的主节点无法使用其浮动地址
    remedy: 请检查该地址及节点的网络权限。
  page: broker-groups/details?name={group}
  manual: tasks/client-failover.md#floating-addresses

- name: PUBLISHED_ADDRESS
  severity: error
  scope: replica
  condition: the master serves, but no replica has reached it through the group's load balancer for 5 s
  en:
    title: Load balancer unusable
    message: The master of broker group {group} on node {node} cannot be reached through its load balancer
    remedy: Start the load balancer, or correct its configuration or the published address.
  zh:
    title: 负载均衡器不可用
    message: 无法通过负载均衡器访问 Broker 组 {group} 在节点 {node} 上的主节点
    remedy: 请启动负载均衡器，或更正其配置或发布地址。
  page: broker-groups/details?name={group}
  manual: tasks/client-failover.md#when-the-balancer-fails

- name: BALANCER_NOT_CHECKING
  severity: warning
  scope: replica
  condition: the group's load balancer has not checked this replica for 40 s, so it would not find it as the master
  en:
    title: Replica missing from the load balancer
    message: No load balancer checks the replica of broker group {group} on node {node}
    remedy: Add the node to the load balancer. For HAProxy, generate its file again and reload it.
  zh:
    title: 负载均衡器中缺少该副本
    message: 没有负载均衡器检查 Broker 组 {group} 在节点 {node} 上的副本
    remedy: 请将该节点加入负载均衡器。如果使用 HAProxy，请重新生成其配置文件并重新加载。
  page: broker-groups/details?name={group}
  command: waystation cluster load-balancer --haproxy
  manual: tasks/client-failover.md#when-the-cluster-changes

# Replicas and voters
- name: REPLICA_STOPPED
  severity: critical
  scope: replica
  condition: a replica has stopped after an error, which the alarm names
  en:
    title: Replica stopped
    message: The replica of broker group {group} on node {node} has stopped after an error
    remedy: Correct the error in the node's log, and restart the node.
  zh:
    title: 副本已停止
    message: Broker 组 {group} 在节点 {node} 上的副本因错误而停止
    remedy: 请排除节点日志中的错误，然后重启节点。
  page: log?node={node}
  manual: tasks/recovery.md#corrupt-data

- name: REPLICA_BEHIND
  severity: warning
  scope: replica
  condition: a replica is out of sync, or 64 MiB behind its master
  en:
    title: Replica out of sync
    message: Replica {of} is out of sync or lagging ({bytes} behind)
    remedy: If it does not catch up, check its disk and network.
  zh:
    title: 副本未同步
    message: 副本 {of} 未同步或落后较多：{bytes}
    remedy: 若无法追上，请检查其磁盘和网络。
  page: broker-groups/details?name={group}
  manual: concepts/high-availability.md
  causedByRestart: true
  ownKind: true

- name: REPLICA_DIVERGED
  severity: error
  scope: replica
  condition: a replica's log differs from the group's; clears an hour after the rebuild
  en:
    title: Replica diverged
    message: Replica {of} reports a diverged log on node {subject}
    remedy: Check the disk. A healthy replica rebuilds this one; without one, restore a backup.
  zh:
    title: 副本日志不一致
    message: 副本 {of} 报告节点 {subject} 上的日志不一致
    remedy: 请检查磁盘。健康副本会重建此副本；若没有，请从备份恢复。
  page: broker-groups/details?name={group}
  manual: tasks/recovery.md#diverged-replicas
  repeatedByMaster: true
  ownKind: true

- name: REPLICA_DAMAGED
  severity: error
  scope: replica
  condition: a read, a backup or the scrub found a damaged file
  en:
    title: Replica damaged
    message: The replica of broker group {group} on node {subject} has a damaged file
    remedy: Check the disk. A healthy replica rebuilds this one; without one, restore a backup.
  zh:
    title: 副本损坏
    message: Broker 组 {group} 在节点 {subject} 上的副本有文件损坏
    remedy: 请检查磁盘。健康副本会重建此副本；若没有，请从备份恢复。
  page: broker-groups/details?name={group}
  manual: tasks/recovery.md#corrupt-data
  repeatedByMaster: true

- name: REPLICA_AHEAD
  severity: error
  scope: replica
  condition: a returning replica has committed messages that the master lacks; they are quarantined, and it is rebuilt
  en:
    title: Master lacks committed messages
    message: The replica of broker group {group} on node {subject} had committed messages that the master lacks
    remedy: Republish the quarantined messages.
  zh:
    title: 主节点缺少已提交的消息
    message: Broker 组 {group} 在节点 {subject} 上的副本含有主节点缺少的已提交消息
    remedy: 请重新发布隔离区中的消息。
  page: quarantine
  command: waystation quarantine republish ID
  manual: tasks/quarantine.md

- name: ELECTED_WITHOUT_REPLICA
  severity: error
  scope: replica
  condition: after a restart, the master was elected without a replica that may have more; clears when it returns or is removed
  en:
    title: Master elected without a replica
    message: The master of broker group {group} was elected without node {subject}, which may have more messages
    remedy: Start the missing node. If it is lost, remove its replica.
  zh:
    title: 选举时有副本缺席
    message: Broker 组 {group} 选举主节点时节点 {subject} 缺席，该节点可能有更多消息
    remedy: 请启动缺席的节点；若已丢失，请移除其副本。
  page: broker-groups/details?name={group}
  command: waystation broker-group remove-replica {group} NODE
  manual: tasks/recovery.md#elections-after-a-restart

- name: BELOW_MIN_ZONES
  severity: warning
  scope: replica
  condition: fewer than `minZones` zones are in sync
  en:
    title: Too few zones in sync
    message: Broker group {group} has in-sync replicas in fewer than {value} zones
    remedy: Start the nodes of the missing zone, or add a replica in another zone.
  zh:
    title: 同步的可用区不足
    message: Broker 组 {group} 拥有同步副本的可用区少于 {value} 个
    remedy: 请启动缺失可用区的节点，或在其他可用区添加副本。
  page: broker-groups/details?name={group}
  manual: tasks/resilience.md#copies-in-several-zones

- name: QUARANTINE
  severity: warning
  scope: node
  condition: the node's quarantine may hold acknowledged messages
  en:
    title: Replaced data is kept in quarantine
    message: The quarantine of node {node} may hold messages that their broker group lacks
    remedy: This is expected after a restore. Republish or export what you need, then remove the entries.
  zh:
    title: 被替换的数据保留在隔离区
    message: 节点 {node} 的隔离区可能含有其 Broker 组缺少的消息
    remedy: 恢复之后出现属正常现象。请重新发布或导出所需消息，然后删除条目。
  page: quarantine
  command: waystation quarantine republish ID
  manual: tasks/quarantine.md

- name: QUARANTINE_FULL
  severity: error
  scope: replica
  condition: the replica waits for room to keep data that it must replace
  en:
    title: Quarantine full
    message: The replica of broker group {group} on node {node} waits for room in the quarantine
    remedy: Republish or export an entry, then remove it.
  zh:
    title: 隔离区已满
    message: Broker 组 {group} 在节点 {node} 上的副本正在等待隔离区腾出空间
    remedy: 请重新发布或导出一个条目，然后将其删除。
  page: quarantine
  command: waystation quarantine remove ID
  manual: tasks/quarantine.md#space

- name: VOTER_DAMAGED
  severity: error
  scope: node
  condition: the node's voter is damaged and waits to be rebuilt
  en:
    title: Controller voter damaged
    message: The controller voter on node {node} is damaged, and does not vote until it is rebuilt
    remedy: Check the disk. The other voters rebuild this one.
  zh:
    title: 控制器投票节点损坏
    message: 节点 {node} 上的控制器投票节点已损坏，重建前不参与投票
    remedy: 请检查磁盘。其他投票节点会重建此节点。
  page: log?node={node}
  manual: tasks/recovery.md#damaged-voters

- name: VOTER_REBUILT
  severity: warning
  scope: node
  condition: the node's voter was rebuilt within the last hour
  en:
    title: Controller voter rebuilt
    message: The damaged controller voter on node {node} was rebuilt from the others
    remedy: Check the disk.
  zh:
    title: 控制器投票节点已重建
    message: 节点 {node} 上损坏的控制器投票节点已根据其他投票节点重建
    remedy: 请检查磁盘。
  page: log?node={node}
  manual: tasks/recovery.md#damaged-voters

- name: VOTERS_DISAGREE
  severity: critical
  scope: node
  condition: a voter's state differs from another's, and no majority is against it
  en:
    title: Controller voters disagree
    message: The controller voter on node {node} has a different state from another voter
    remedy: Start all voters. If the alarm stays, recover the controller.
  zh:
    title: 控制器投票节点状态不一致
    message: 节点 {node} 上的控制器投票节点与另一投票节点的状态不一致
    remedy: 请启动所有投票节点；若告警仍在，请恢复控制器。
  page: nodes
  manual: tasks/recovery.md#damaged-voters

- name: VOTER_SUPERSEDED
  severity: warning
  scope: node
  condition: within the last hour, the node returned with data from before a `cluster recover`
  en:
    title: Node returned with outdated data
    message: Node {node} has returned with data from before the cluster was recovered
    remedy: Republish the quarantined messages.
  zh:
    title: 节点带着过期数据返回
    message: 节点 {node} 带着集群恢复之前的数据返回
    remedy: 请重新发布隔离区中的消息。
  page: quarantine
  command: waystation quarantine republish ID
  manual: tasks/recovery.md#lost-quorum

# Nodes
- name: FOREIGN_CLUSTER
  severity: critical
  scope: node
  condition: a peer has another cluster id
  en:
    title: Node of another cluster
    message: Node {node} has found that its peer {subject} belongs to another cluster
    remedy: Correct cluster.nodes, or stop and reset the node with the wrong cluster id.
  zh:
    title: 节点属于其他集群
    message: 节点 {node} 发现其对等节点 {subject} 属于其他集群
    remedy: 请更正 cluster.nodes，或停止并重置集群 ID 错误的节点。
  page: nodes
  command: waystation node reset
  manual: tasks/cluster.md#node-identity

- name: NODE_REJOINING
  severity: error
  scope: node
  condition: the node has lost its data and waits for its cluster
  en:
    title: Empty node waits for its cluster
    message: Node {node} has lost its data, and waits for its cluster
    remedy: Start its peers. If they are gone for good, stop and reset the node.
  zh:
    title: 空节点正在等待集群
    message: 节点 {node} 已丢失数据，正在等待其集群
    remedy: 请启动其他节点；若已永久丢失，请停止并重置此节点。
  page: nodes
  command: waystation node reset --new-cluster
  manual: tasks/cluster.md#node-identity

- name: DUPLICATE_NODE
  severity: warning
  scope: node
  condition: a copy of a running node, or a [replaced machine](../tasks/cluster.md#replace-a-node), was refused within the last 10 minutes
  en:
    title: Duplicate node refused
    message: Node {node} has refused a second machine that claims to be node {subject}
    remedy: Stop and reset the refused machine. Add nodes with a join token, not by copying one.
  zh:
    title: 重复的节点被拒绝
    message: 节点 {node} 拒绝了另一台自称是节点 {subject} 的机器
    remedy: 请停止并重置被拒绝的机器。请使用加入令牌添加节点，不要复制现有节点。
  page: nodes
  command: waystation join-token create
  manual: tasks/cluster.md#node-identity

- name: MEMBERSHIP_NOT_RECORDED
  severity: error
  scope: node
  condition: the node cannot write `etc/cluster.membership`
  en:
    title: Cluster membership not saved
    message: Node {node} cannot record its cluster, and could create a second one after losing its data
    remedy: Make the node's etc directory writable.
  zh:
    title: 集群成员身份未保存
    message: 节点 {node} 无法记录其所属集群，丢失数据后可能创建第二个集群
    remedy: 请将节点的 etc 目录设为可写。
  page: log?node={node}
  manual: tasks/cluster.md#node-identity

- name: CLOCK_SKEW
  severity: error
  scope: node
  condition: the node's clock differs by more than 5 s from the majority's or, without a majority, from a peer's
  en:
    title: Clocks differ
    message: The clock of node {subject} differs from the others by {millis}
    remedy: Synchronize the clocks.
  zh:
    title: 时钟不一致
    message: 节点 {subject} 的时钟与其他节点相差 {millis}
    remedy: 请同步时钟。
  manual: tasks/cluster.md#clocks

- name: EXTERNAL_ADDRESS
  severity: warning
  scope: node
  condition: the node serves external clients, and a replica in its routes has no external address of its own
  en:
    title: External address missing or repeated
    message: Node {node} lacks a unique external address for {value} of the replicas in its routes
    remedy: Give each broker node its own pair of external.address and external.brokerPort.
  zh:
    title: 外部地址缺失或重复
    message: 节点 {node} 的路由中有 {value} 个副本缺少唯一的外部地址
    remedy: 请为每个 Broker 节点设置各不相同的 external.address 与 external.brokerPort 组合。
  page: configuration
  manual: tasks/addresses.md

- name: SETTING_IGNORED
  severity: warning
  scope: node
  condition: the node's file disagrees with a data setting in force
  en:
    title: Setting ignored
    message: The settings file of node {node} has a value for {subject} that is not in force
    remedy: Save the value that you want for the whole cluster.
  zh:
    title: 配置项未生效
    message: 节点 {node} 的配置文件中 {subject} 的值未生效
    remedy: 请为整个集群保存所需的值。
  page: configuration
  manual: reference/configuration.md#data-settings

- name: LIMIT_NEAR
  severity: warning
  scope: node
  condition: 80% of a limit that applications share is in use, in a group, a node or the cluster
  en:
    title: Shared limit nearly reached
    message: "{of}: {detail}"
    remedy: Remove what is unused, or raise the limit.
  zh:
    title: 即将达到共享上限
    message: "{of}: {detail}"
    remedy: 请清理不再使用的资源，或提高上限。
  manual: reference/limits.md#alarms-before-a-limit

- name: METADATA_LIMIT
  severity: warning
  scope: replica
  condition: the group has reached its limit of topics, consumer groups or offsets
  en:
    title: Too many topics, groups or offsets
    message: Broker group {group} has reached its limit of {subject}, at {value}
    remedy: Delete unused topics and consumer groups.
  zh:
    title: 主题、消费组或位点过多
    message: Broker 组 {group} 的 {subject} 已达上限（{value}）
    remedy: 请删除不再使用的主题和消费组。
  page: topics
  manual: reference/limits.md#names-and-counts

# Disks and retention
- name: DISK_STALLED
  severity: critical
  scope: node
  condition: a node's disk has made no progress for `disk.stallTimeoutMs` (10 s)
  en:
    title: Disk stalled
    message: The disk of node {of} has not responded for {seconds}
    remedy: Check the disk.
  zh:
    title: 磁盘无响应
    message: 节点 {of} 的磁盘已 {seconds}无响应
    remedy: 请检查磁盘。
  page: nodes/details?name={node}
  manual: tasks/recovery.md#stalled-disks
  ownKind: true

- name: THREAD_STALLED
  severity: critical
  scope: node
  condition: a master's or voter's thread has made no progress for `disk.stallTimeoutMs` (10 s), although the disk responds; the alarm names the command or task
  en:
    title: Thread stalled
    message: A thread of node {node} has made no progress for {seconds}
    remedy: Stop the client that sends the named command, and report the stack trace in the node's log.
  zh:
    title: 线程无响应
    message: 节点 {node} 的一个线程已有 {seconds}没有进展
    remedy: 请停止发送该命令的客户端，并报告节点日志中的堆栈信息。
  page: nodes/details?name={node}
  manual: tasks/recovery.md#stalled-threads

- name: DISK_SLOW
  severity: warning
  scope: node
  condition: a node's fsyncs have taken 250 ms or more for 6 s; the value is their duration in milliseconds
  en:
    title: Disk slow
    message: An fsync on node {node} takes {value} ms
    remedy: Check the disk.
  zh:
    title: 磁盘缓慢
    message: 节点 {node} 上一次 fsync 耗时 {value} 毫秒
    remedy: 请检查磁盘。
  page: nodes/details?name={node}
  manual: tasks/recovery.md#failing-masters

- name: DISK_FULL
  severity: critical
  scope: replica
  condition: a replica's disk has reached the reserve, or a [large holder](../tasks/retention.md#alarms) is refused
  en:
    title: Disk full
    message: Replica {of} has no disk space for new messages
    remedy: Consume the backlog, shorten retention or add space.
  zh:
    title: 磁盘已满
    message: 副本 {of} 的磁盘已无空间写入新消息
    remedy: 请消费堆积的消息、缩短保留时间或扩容。
  page: broker-groups/storage
  manual: tasks/retention.md#alarms
  ownKind: true

- name: DISK
  severity: critical
  scope: node
  condition: a disk is 90% full
  en:
    title: Disk almost full
    message: The disk of node {of} is {value}% full
    remedy: Shorten retention or add space.
  zh:
    title: 磁盘即将写满
    message: 节点 {of} 的磁盘已使用 {value}%
    remedy: 请缩短保留时间或扩容。
  page: broker-groups/storage
  manual: tasks/retention.md#storage-use
  ownKind: true

- name: DISK_PRESSURE
  severity: warning
  scope: replica
  condition: unread messages, or another feature, hold space that the disk needs
  en:
    title: Disk space cannot be freed
    message: Replica {of} cannot free disk space without deleting data that is still needed
    remedy: Consume the backlog, add space, or release unread messages.
  zh:
    title: 无法释放磁盘空间
    message: 副本 {of} 的磁盘空间被仍需保留的数据占用
    remedy: 请消费堆积的消息、扩容，或释放未消费的消息。
  button: release-space
  manual: tasks/retention.md#alarms
  ownKind: true

- name: DISK_HOLDERS
  severity: warning
  scope: replica
  condition: unread messages take a quarter of the space that is available to them, or other data is held on a disk that is over 80 % full; the alarms name the [largest holders](../tasks/retention.md#abandoned-consumer-groups)
  en:
    title: Backlog is filling the disk
    message: "Messages that must stay are filling the disk of replica {of}. {detail}"
    remedy: Start the consumers or add space. If nobody needs the messages, delete the consumer group or purge the topic. If a topic policy, dead letters or scheduled messages hold the space, shorten the policy's age or discard them.
  zh:
    title: 堆积的消息即将占满磁盘
    message: 必须保留的消息正在占满副本 {of} 的磁盘。{detail}
    remedy: 请启动消费者或增加空间。如果不再需要这些消息，请删除该消费组或清空该主题。如果空间被主题策略、死信或定时消息占用，请缩短策略的保留时间或丢弃这些消息。
  button: free-backlog
  manual: tasks/retention.md#abandoned-consumer-groups
  ownKind: true

- name: FILE_DAMAGED
  severity: warning
  scope: node
  condition: within the last hour, the node found damage in its management database or another file; the alarm says what is lost
  en:
    title: File damaged
    message: Node {node} has found damage in the file {subject}
    remedy: Check the disk, and read what was lost.
  zh:
    title: 文件损坏
    message: 节点 {node} 发现文件 {subject} 已损坏
    remedy: 请检查磁盘，并查看丢失的内容。
  page: log?node={node}
  manual: tasks/recovery.md#other-files

- name: TOPIC_QUOTA_REACHED
  severity: warning
  scope: replica
  owner: topic
  condition: a topic has reached its storage quota
  en:
    title: Storage quota reached
    message: Broker group {group} refuses sends to topic {subject}, which uses {value} % of its quota
    remedy: Raise the quota, shorten the topic's retention, or purge it. Consuming alone frees nothing. Its dead letters and scheduled messages count too, and a purge leaves them.
  zh:
    title: 已达到存储配额
    message: Broker 组 {group} 拒绝向主题 {subject} 发送消息，该主题已使用配额的 {value}%
    remedy: 请提高配额、缩短主题的保留时间或清空主题。仅消费消息不会释放空间。该主题的死信和定时消息也计入配额，清空主题不会删除它们。
  page: topics/details?name={subject}
  manual: tasks/retention.md#alarms
  ownKind: true

- name: TOPIC_QUOTA_NEAR
  severity: warning
  scope: replica
  owner: topic
  condition: a topic uses 80 % of its quota; checked every 10 s
  en:
    title: Storage quota nearly reached
    message: Topic {subject} uses {value} % of its storage quota on {of}
    remedy: Raise the quota, shorten the topic's retention, or purge it. Consuming alone frees nothing. Its dead letters and scheduled messages count too, and a purge leaves them.
  zh:
    title: 即将达到存储配额
    message: 主题 {subject} 在 {of} 上已使用存储配额的 {value} %
    remedy: 请提高配额、缩短主题的保留时间或清空主题。仅消费消息不会释放空间。该主题的死信和定时消息也计入配额，清空主题不会删除它们。
  page: topics/details?name={subject}
  manual: tasks/retention.md#alarms
  ownKind: true

- name: UNREAD_DELETED
  severity: warning
  scope: replica
  owner: reported
  condition: unread messages were deleted; clears an hour after the last deletion, also across a failover
  en:
    title: Unread messages deleted
    message: "{value} messages of topic {topics} were deleted unread in broker group {group} (consumer group: {reader})"
    remedy: Restore the topic from a backup if the messages are needed. To prevent further losses, start the consumers or extend retention.
  zh:
    title: 未消费的消息已被删除
    message: 主题 {topics} 在 Broker 组 {group} 中有 {value} 条消息未被读取即被删除（消费组：{reader}）
    remedy: 如仍需要这些消息，请从备份恢复主题。为避免再次丢失，请启动消费者或延长保留时间。
  page: groups
  manual: tasks/retention.md#alarms
  ownKind: true

- name: UNREAD_EXPIRING
  severity: warning
  scope: replica
  owner: reported
  condition: unread messages are within the last tenth of the age or size limit; checked once a minute
  en:
    title: Unread messages expire soon
    message: "{value} unread messages of topic {topics} will soon be deleted in broker group {group} (consumer group: {reader})"
    remedy: Consume the messages, or extend retention.
  zh:
    title: 未消费的消息即将过期
    message: 主题 {topics} 在 Broker 组 {group} 中有 {value} 条未读消息即将被删除（消费组：{reader}）
    remedy: 请消费这些消息，或延长保留时间。
  page: groups
  manual: tasks/retention.md#alarms
  ownKind: true

- name: RETENTION_PAUSED
  severity: warning
  scope: replica
  condition: age retention is paused
  en:
    title: Retention paused
    message: Age retention on {of} is paused for {value} h after a clock jump or long downtime
    remedy: Check the clock, then resume retention.
  zh:
    title: 清理已暂停
    message: 时钟跳变或长时间停机，{of} 的按时间清理暂停 {value} 小时
    remedy: 请检查时钟，然后恢复清理。
  button: resume-retention
  manual: tasks/retention.md#alarms
  ownKind: true

- name: RETENTION_HELD
  severity: warning
  scope: replica
  condition: an unconfirmed limit would delete messages
  en:
    title: Retention limits unconfirmed
    message: The retention limits of {of} wait for confirmation; they would delete {value} unread messages
    remedy: Confirm the limits, or change them.
  zh:
    title: 保留上限未确认
    message: "{of} 的保留上限等待确认，确认后将删除 {value} 条未消费消息"
    remedy: 请确认或修改上限。
  button: confirm-retention
  manual: tasks/retention.md#unconfirmed-limits
  ownKind: true

- name: RECLAIM_FAILED
  severity: warning
  scope: replica
  condition: a replica cannot rewrite a segment
  en:
    title: Disk space not reclaimed
    message: The replica of broker group {group} on node {node} cannot free the space of deleted messages
    remedy: Free disk space, or rebuild the replica.
  zh:
    title: 磁盘空间回收失败
    message: Broker 组 {group} 在节点 {node} 上的副本无法释放已删除消息的空间
    remedy: 请释放磁盘空间，或重建副本。
  page: broker-groups/storage
  manual: tasks/retention.md#alarms

# Consumers
- name: CONSUMER_ABSENT
  severity: warning
  scope: queue
  owner: consumer_group
  condition: a consumer group has no member, and a message has waited for it for 10 minutes
  en:
    title: No consumer
    message: "Consumer group {of} has no consumer, and is {seconds} behind"
    remedy: Start its consumers, or delete the group if it is no longer used.
  zh:
    title: 没有消费者
    message: "消费组 {of} 没有消费者，消费延迟为 {seconds}"
    remedy: 请启动其消费者；如不再使用，请删除该消费组。
  page: groups/details?name={group}
  manual: tasks/console-messages.md#consumer-alarms

- name: CONSUMER_DELAY
  severity: warning
  scope: queue
  owner: consumer_group
  condition: a message has waited for a connected consumer group for 10 minutes
  en:
    title: Slow or blocked consumer
    message: "Consumer group {of} is {seconds} behind"
    remedy: Check the consumer of the oldest message. If that message blocks its queue, skip it. If a gRPC consumer never received it, release it.
  zh:
    title: 消费缓慢或阻塞
    message: "消费组 {of} 的消费延迟为 {seconds}"
    remedy: 请检查最早一条消息的消费者。如果该消息阻塞了队列，请跳过它。
  page: groups/details?name={group}
  manual: tasks/console-messages.md#skip-a-blocking-message

- name: DEAD_LETTERS
  severity: warning
  scope: queue
  owner: consumer_group
  condition: a consumer group has a pending dead letter
  en:
    title: Dead letters
    message: "Pending dead letters of consumer group {of}: {value}"
    remedy: Repair the consumer and redeliver them, or discard them.
  zh:
    title: 死信
    message: "消费组 {of} 有 {value} 条待处理的死信"
    remedy: 请修复消费者后重新投递，或将其丢弃。
  page: groups/details?name={group}
  manual: tasks/console-messages.md#redeliver-dead-letters

- name: TRANSACTIONS_OVERDUE
  severity: warning
  scope: replica
  owner: application
  level: 7
  condition: a transactional message has no outcome 10 check intervals, by default 5 minutes, after its first check was due
  en:
    title: Transactions overdue
    message: "Overdue transactions of producer group {subject} in broker group {group}: {value}"
    remedy: Start or repair the producers, or commit or discard the transactions.
  zh:
    title: 事务逾期未决
    message: 生产者组 {subject} 在 Broker 组 {group} 中有 {value} 个逾期未决的事务
    remedy: 请启动或修复生产者，或者提交或丢弃这些事务。
  page: transactions?filter={subject}
  command: waystation transaction list
  manual: tasks/console-messages.md#resolve-open-transactions

- name: TRANSACTIONS_SET_ASIDE
  severity: warning
  scope: replica
  owner: application
  level: 7
  condition: a half message has exceeded `broker.transaction.checksMax` or `hoursMax`, and no operator has committed or discarded it
  en:
    title: Transactions set aside
    message: "Transactions that broker group {group} no longer checks: {value}, the oldest from producer group {subject}"
    remedy: Commit or discard the transactions.
  zh:
    title: 事务已被搁置
    message: Broker 组 {group} 已不再回查 {value} 个事务，其中最早的来自生产者组 {subject}
    remedy: 请提交或丢弃这些事务。
  page: transactions
  command: waystation transaction list
  manual: tasks/console-messages.md#resolve-open-transactions

- name: CONSUMERS_MORE
  severity: warning
  scope: queue
  owner: application
  condition: more than 20 consumer groups have the same alarm; the value counts those that are not listed
  en:
    title: More consumer alarms
    message: "Further consumer alarms that are not listed: {value}"
    remedy: Look through the list of consumer groups.
  zh:
    title: 更多消费告警
    message: "另有 {value} 条消费告警未列出"
    remedy: 请查看消费组列表。
  page: groups
  manual: tasks/console-messages.md#consumer-alarms

- name: BACKLOG
  severity: warning
  scope: queue
  owner: consumer_group
  condition: a consumer group lags by 100,000 messages and is among the 100 most lagging
  en:
    title: Consumer lag
    message: Consumer group {of} has a lag of {value} messages
    remedy: Check the group's consumers, or add some.
  zh:
    title: 消费堆积
    message: 消费组 {of} 堆积 {value} 条消息
    remedy: 请检查或增加该组的消费者。
  page: groups/details?name={group}
  manual: tasks/troubleshooting.md#symptoms
  ownKind: true

- name: TOPIC_BACKLOG
  severity: warning
  scope: queue
  owner: consumer_group
  condition: a consumer group's lag in a topic has reached the threshold that `rate-limit set` gave it
  en:
    title: Consumer lag in a topic
    message: Consumer group {of} has {value} messages to consume
    remedy: Check the group's consumers, or add some.
  zh:
    title: 主题消费堆积
    message: 消费组 {of} 有 {value} 条消息待消费
    remedy: 请检查或增加该组的消费者。
  page: groups/details?name={group}
  manual: tasks/quotas.md#alarm-thresholds
  ownKind: true

- name: TOPIC_DELAY
  severity: warning
  scope: queue
  owner: consumer_group
  condition: a consumer group's delay in a topic has reached the threshold that `rate-limit set` gave it
  en:
    title: Consumer delay in a topic
    message: Consumer group {of} is {seconds} behind
    remedy: Check the group's consumers, or add some.
  zh:
    title: 主题消费延迟
    message: 消费组 {of} 的消费延迟为 {seconds}
    remedy: 请检查或增加该组的消费者。
  page: groups/details?name={group}
  manual: tasks/quotas.md#alarm-thresholds
  ownKind: true

- name: UNREAD_HIDDEN
  severity: warning
  scope: replica
  owner: topic
  condition: a topic's read queues or permission hide unread messages from consumers
  en:
    title: Unread messages hidden
    message: Consumers cannot reach {value} unread messages of topic {subject} in broker group {group}
    remedy: Restore the topic's read queues or read permission.
  zh:
    title: 未消费的消息不可见
    message: 消费者无法读取主题 {subject} 在 Broker 组 {group} 中的 {value} 条未读消息
    remedy: 请恢复该主题的读队列数或读权限。
  page: topics/details?name={subject}
  manual: tasks/topics.md#hidden-messages

- name: READERS_UNKNOWN
  severity: warning
  scope: replica
  owner: topic
  condition: a new topic has waited 30 s for the readers of another broker group
  en:
    title: Topic waits for a broker group
    message: Topic {subject} in broker group {group} waits for the readers of {value} other broker groups
    remedy: Start the silent broker group, or remove it. The topic keeps its consumed messages until then.
  zh:
    title: 主题正在等待 Broker 组
    message: Broker 组 {group} 中的主题 {subject} 正在等待其他 {value} 个 Broker 组的读取方
    remedy: 请启动无响应的 Broker 组，或将其移除。在此之前，该主题会保留已消费的消息。
  page: topics/details?name={subject}
  manual: tasks/retention.md#silent-broker-groups

- name: SET_ASIDE
  severity: warning
  scope: replica
  condition: a message cannot be processed
  en:
    title: Message set aside
    message: Broker group {group} cannot process a message, and has set it aside ({subject})
    remedy: Find the message and the cause in the node's log.
  zh:
    title: 消息已被搁置
    message: Broker 组 {group} 无法处理一条消息，已将其搁置（{subject}）
    remedy: 请在节点日志中查看该消息及原因。
  page: log?node={node}
  manual: tasks/recovery.md#items-that-cannot-be-processed

# JMS
- name: JMS_BACKLOG
  severity: warning
  scope: queue
  owner: destination
  condition: a queue or topic holds 100,000 messages that are due (`JMS_BACKLOG_MESSAGES`)
  en:
    title: JMS backlog
    message: JMS {of} holds {value} messages
    remedy: Check the destination's consumers.
  zh:
    title: JMS 消息堆积
    message: JMS {of} 堆积 {value} 条消息
    remedy: 请检查该目的地的消费者。
  button: jms-open
  manual: tasks/monitoring.md#jms-alarms
  ownKind: true

- name: JMS_AGE
  severity: warning
  scope: queue
  owner: destination
  condition: the oldest message of a queue or topic is an hour old (`JMS_AGE_SECONDS`)
  en:
    title: Old JMS message
    message: The oldest message of JMS {of} is {seconds} old
    remedy: Check the destination's consumers.
  zh:
    title: JMS 消息等待过久
    message: JMS {of} 最早的消息已等待 {seconds}
    remedy: 请检查该目的地的消费者。
  button: jms-open
  manual: tasks/monitoring.md#jms-alarms
  ownKind: true

- name: JMS_DEAD_LETTERS
  severity: warning
  scope: queue
  owner: destination
  condition: a dead-letter or expiry queue holds a message (`JMS_DEAD_LETTERS`)
  en:
    title: JMS dead letters
    message: "Dead letters in JMS {of}: {value}"
    remedy: Retry or purge them.
  zh:
    title: JMS 死信
    message: JMS {of} 中有 {value} 条死信
    remedy: 请重试或清空。
  button: jms-open
  manual: tasks/monitoring.md#jms-alarms
  ownKind: true

- name: JMS_MORE
  severity: warning
  scope: queue
  owner: application
  condition: more than 20 destinations have the same alarm; the value counts those that are not listed
  en:
    title: More JMS alarms
    message: "Further JMS alarms that are not listed: {value}"
    remedy: Look through the list of destinations.
  zh:
    title: 更多 JMS 告警
    message: 另有 {value} 条 JMS 告警未列出
    remedy: 请查看目的地列表。
  page: jms
  manual: tasks/monitoring.md#jms-alarms
  ownKind: true

- name: JMS_MESSAGE_DAMAGED
  severity: error
  scope: replica
  condition: a JMS message cannot be read from the log, and is skipped
  en:
    title: JMS message damaged
    message: Node {node} cannot read the JMS message at position {value} of broker group {group}, and skips it
    remedy: Check the disk, and hand the group over to another replica.
  zh:
    title: JMS 消息损坏
    message: 节点 {node} 无法读取 Broker 组 {group} 中位置 {value} 处的 JMS 消息，已将其跳过
    remedy: 请检查磁盘，并将该组切换到其他副本。
  page: broker-groups/details?name={group}
  manual: tasks/recovery.md#corrupt-data

- name: BRIDGE_DOWN
  severity: error
  scope: node
  condition: a bridge to another JMS broker has been failed, blocked or not running for 15 seconds
  en:
    title: JMS bridge down
    message: Bridge {subject} on node {node} moves no messages
    remedy: Correct the cause. The bridge continues automatically.
  zh:
    title: JMS 桥接中断
    message: 节点 {node} 上的桥接 {subject} 没有在传输消息
    remedy: 请排除原因，桥接会自动继续。
  page: bridges
  manual: tasks/migrate-jms.md#monitoring

- name: BRIDGE_MISSING
  severity: warning
  scope: cluster
  condition: a restore or a change of the primary site has left the state of a JMS bridge without the bridge
  en:
    title: JMS bridge missing
    message: Bridge {of} moves no messages, because the backup or the other site did not supply its definition
    remedy: Install the plugin migration-jms and create the bridge under the same name. If it is obsolete, delete its queue waystation.NAME.state.
  zh:
    title: 缺少 JMS 桥接
    message: 桥接 {of} 未在转发消息，因为备份或另一站点未提供其定义
    remedy: 请安装插件 migration-jms，并以相同名称创建该桥接。如已不再需要，请删除其队列 waystation.NAME.state。
  page: plugins
  manual: tasks/migrate-jms.md#second-site-and-backups

- name: BRIDGE_NOT_READY
  severity: warning
  scope: node
  condition: a JMS bridge is stopped after a restore or a promotion, or stands by at a site that lacks its client's files
  en:
    title: JMS bridge not ready
    message: Bridge {subject} is stopped, or lacks its client's files on node {node}
    remedy: Upload the missing files at this site. Start a stopped bridge if this cluster is to take its messages, and otherwise delete it.
  zh:
    title: JMS 桥接未就绪
    message: 桥接 {subject} 已停止，或在节点 {node} 上缺少客户端文件
    remedy: 请在本站点上传缺少的文件。如果应由本集群接收消息，请启动已停止的桥接，否则请将其删除。
  page: bridges
  manual: tasks/migrate-jms.md#second-site-and-backups

- name: BRIDGE_SET_ASIDE
  severity: warning
  scope: node
  condition: a bridge to another JMS broker has set aside a message that it could not move
  en:
    title: JMS bridge set messages aside
    message: Bridge {subject} has set aside {value} messages that it could not move
    remedy: Correct the cause and retry the messages, or purge them.
  zh:
    title: JMS 桥接搁置了消息
    message: 桥接 {subject} 搁置了 {value} 条无法传输的消息
    remedy: 请排除原因后重试这些消息，或将其清除。
  page: bridges
  manual: tasks/migrate-jms.md#messages-that-are-set-aside

- name: JMS_BRIDGE_BROKEN
  severity: warning
  scope: replica
  condition: a topic that is linked to JMS exists outside the home group
  en:
    title: Linked topic does not reach JMS
    message: Messages of topic {subject} in broker group {group} do not reach its linked JMS destination
    remedy: Move the topic to the JMS home group.
  zh:
    title: 关联主题无法到达 JMS
    message: 主题 {subject} 在 Broker 组 {group} 中的消息无法到达其关联的 JMS 目的地
    remedy: 请将该主题迁移到 JMS 所在的 Broker 组。
  page: topics
  manual: tasks/jms-broker.md#rocketmq-interoperation

- name: REPEAT_DIFFERS
  severity: warning
  scope: replica
  owner: topic
  condition: within the last hour, a topic's duplicate window dropped a message whose body differs from the original's
  en:
    title: Different messages have one key
    message: "{detail}"
    remedy: Give each message its own deduplication key, and send the dropped ones again.
  zh:
    title: 不同的消息使用了同一个键
    message: 去重窗口丢弃了一条与原消息内容不同的消息。{detail}
    remedy: 请为每条消息使用各自的去重键，并重新发送被丢弃的消息。
  page: topics/details?name={subject}
  manual: tasks/duplicates.md#see-what-was-dropped

- name: JMS_REPEAT_DIFFERS
  severity: warning
  scope: replica
  owner: destination
  condition: the same for a JMS destination
  en:
    title: Different JMS messages have one key
    message: "{detail}"
    remedy: Give each message its own deduplication key, and send the dropped ones again.
  zh:
    title: 不同的 JMS 消息使用了同一个键
    message: 去重窗口丢弃了一条与原消息内容不同的 JMS 消息。{detail}
    remedy: 请为每条消息使用各自的去重键，并重新发送被丢弃的消息。
  page: jms
  manual: tasks/duplicates.md#see-what-was-dropped

- name: FILTER_CHANGED
  severity: info
  scope: replica
  owner: consumer_group
  condition: within the last hour, an HTTP, gRPC or POP request has replaced the filter of its consumer group
  en:
    title: Consumer group changed its filter
    message: "{detail}"
    remedy: If that was a mistake, correct the filter, and reset the group to the time in the message.
  zh:
    title: 消费组更改了过滤条件
    message: 消费组使用了与之前不同的过滤条件。{detail}
    remedy: 若属误操作，请更正过滤条件，并将消费组重置到消息中给出的时间。
  page: groups/details?name={subject}
  manual: tasks/http.md#filters

- name: FILTERS_DIFFER
  severity: warning
  scope: replica
  owner: consumer_group
  condition: a member of a consumer group waits at a message that only a member with another filter wants
  en:
    title: Members of a consumer group have different filters
    message: "{detail}"
    remedy: Give all members the same filter, or give each filter a consumer group of its own.
  zh:
    title: 消费组成员的过滤条件不一致
    message: 某个成员正停在只有其他成员需要的消息上。{detail}
    remedy: 请让所有成员使用相同的过滤条件，或为每种过滤条件使用单独的消费组。
  page: groups/details?name={subject}
  manual: concepts/delivery.md#filters

- name: PROPERTY_IGNORED
  severity: info
  scope: replica
  owner: application
  condition: within the last hour, a client sent a property that another broker acts on, but that has no effect here
  en:
    title: Message property has no effect
    message: A client sends the property {subject} to broker group {group}, where it has no effect
    remedy: Check whether the application relies on the property.
  zh:
    title: 消息属性不起作用
    message: 有客户端向 Broker 组 {group} 发送属性 {subject}，该属性在此不起作用
    remedy: 请检查应用是否依赖该属性。
  manual: reference/message-properties.md

- name: JMS_EXPIRED_ON_ARRIVAL
  severity: warning
  scope: replica
  owner: destination
  level: 7
  condition: within the last hour, a JMS message had already expired when it arrived
  en:
    title: JMS messages arrive expired
    message: "{detail}"
    remedy: Correct the sender's clock or raise the time to live, and retry the messages from their expiry queue.
  zh:
    title: JMS 消息到达时已过期
    message: 有 JMS 消息在到达时已经过期。{detail}
    remedy: 请校准发送方的时钟或延长存活时间，然后从过期队列重试这些消息。
  page: jms
  manual: tasks/jms-broker.md#messages-that-arrive-expired

- name: JMS_TRANSACTIONS_OVERDUE
  severity: warning
  scope: replica
  owner: application
  level: 7
  condition: an XA branch is still prepared 5 minutes after the end of its transaction timeout
  en:
    title: XA transactions overdue
    message: "Prepared XA branches that wait for their transaction manager: {value}"
    remedy: Start the transaction manager. If it is gone for good, commit or roll back the branches.
  zh:
    title: XA 事务逾期未决
    message: 有 {value} 个已准备的 XA 分支在等待事务管理器
    remedy: 请启动事务管理器。如果它已无法恢复，请提交或回滚这些分支。
  page: jms
  command: waystation jms transactions
  manual: tasks/jms-broker.md#management

- name: JMS_EXPIRY_QUEUE_FULL
  severity: warning
  scope: replica
  owner: jms_queue
  condition: a full expiry queue discarded a message within the last 10 minutes
  en:
    title: JMS expiry queue full
    message: Expired messages were discarded, because their expiry queue is full ({subject})
    remedy: Consume or purge the expiry queue.
  zh:
    title: JMS 过期队列已满
    message: 过期队列已满，过期消息已被丢弃（{subject}）
    remedy: 请消费或清空过期队列。
  page: jms
  manual: tasks/jms-broker.md#dead-letters-and-expired-messages

- name: JMS_MESSAGES_DROPPED
  severity: warning
  scope: replica
  owner: destination
  condition: within the last 10 minutes, a policy dropped messages of a slow subscriber or disconnected it
  en:
    title: JMS subscriber lost messages
    message: A slow subscriber of JMS {subject} has lost {value} messages
    remedy: Check the subscriber, or raise its quota.
  zh:
    title: JMS 订阅者的消息被丢弃
    message: JMS {subject} 的一个慢订阅者丢失了 {value} 条消息
    remedy: 请检查订阅者，或提高其配额。
  page: jms
  manual: tasks/jms-broker.md#slow-subscribers

- name: JMS_SLOW_SUBSCRIBER
  severity: warning
  scope: replica
  owner: destination
  condition: a subscription has used 80% of its quota
  en:
    title: Slow JMS subscriber
    message: A subscription of JMS {subject} holds {value} messages, at least 80 % of its quota
    remedy: Check the subscriber, or raise its quota.
  zh:
    title: JMS 订阅者过慢
    message: JMS {subject} 的一个订阅积压了 {value} 条消息，至少占其配额的 80%
    remedy: 请检查订阅者，或提高其配额。
  page: jms
  manual: tasks/jms-broker.md#slow-subscribers

- name: JMS_SUBSCRIPTION_EXPIRED
  severity: warning
  scope: replica
  owner: destination
  condition: within the last 10 minutes, an offline subscription was deleted
  en:
    title: JMS subscription expired
    message: An offline subscription of JMS {subject} was deleted with its {value} messages
    remedy: If it is still needed, undelete it and start its application.
  zh:
    title: JMS 订阅已过期
    message: JMS {subject} 的一个离线订阅已连同其 {value} 条消息被删除
    remedy: 如仍需要该订阅，请撤销删除并启动其应用。
  page: jms
  manual: tasks/jms-broker.md#offline-subscriptions

# Sites
- name: DR_SPLIT_BRAIN
  severity: critical
  scope: replica
  condition: both sites have written their own log of a group, or both accept writes
  en:
    title: Split brain between the sites
    message: This site and site {site} have each accepted their own writes for broker group {group}
    remedy: Reseed one site, which moves its copy to the quarantine.
  zh:
    title: 站点之间发生脑裂
    message: 本站点与站点 {site} 各自接受了 Broker 组 {group} 的写入
    remedy: 请重新同步其中一个站点，其数据会移入隔离区。
  page: sites
  command: waystation dr reseed --site SITE --group {group}
  manual: tasks/disaster-recovery.md#fail-back

- name: DR_NO_PRIMARY
  severity: critical
  scope: replica
  condition: a site has refused writes for three times `dr.leaseMs`, and reaches none that accepts them
  en:
    title: No site accepts writes
    message: Broker group {group} refuses sends, because site {site} reaches no site that accepts them
    remedy: Start or reconnect the other site. If it is lost, fail over to this site, which accepts the loss of what only the other site has.
  zh:
    title: 没有站点可写入
    message: Broker 组 {group} 拒绝发送，因为站点 {site} 无法连接任何可写入的站点
    remedy: 请启动另一站点或恢复与它的连接。若该站点已丢失，请故障切换到本站点，即接受丢失仅存于另一站点的消息。
  page: sites
  command: waystation dr failover --to SITE
  manual: tasks/disaster-recovery.md#fail-over

- name: DR_WRITES_REFUSED
  severity: critical
  scope: replica
  condition: a synchronous group has lost its mirror, and `dr.mirrorLoss` is `refuse`
  en:
    title: Writes refused without the mirror
    message: Broker group {group} refuses sends, because it has lost its synchronous mirror at site {site}
    remedy: Restore the mirror site, or continue without it.
  zh:
    title: 镜像站点丢失，写入被拒绝
    message: Broker 组 {group} 拒绝发送，因为它失去了站点 {site} 上的同步镜像
    remedy: 请恢复镜像站点，或在没有镜像的情况下继续。
  page: sites
  command: waystation dr set mirrorLoss.{group}=continue
  manual: tasks/disaster-recovery.md#synchronous-mode

- name: DR_READ_ONLY_COPY
  severity: error
  scope: replica
  condition: a group is no longer mirrored, and this site's copy refuses clients
  en:
    title: Read-only copy no longer mirrored
    message: The copy of broker group {group} on node {node} is no longer mirrored, and refuses clients
    remedy: Pair the sites again, or make the copy writable.
  zh:
    title: 只读副本已不再镜像
    message: Broker 组 {group} 在节点 {node} 上的副本已不再镜像，且拒绝客户端访问
    remedy: 请重新配对站点，或将副本设为可写。
  page: sites
  command: waystation dr promote
  manual: tasks/disaster-recovery.md#unpair

- name: DR_CONFIGURATION
  severity: error
  scope: node
  condition: the node cannot read, store or apply the site configuration, for example because `dr.port` is in use
  en:
    title: Site configuration not applied
    message: Node {node} cannot apply the configuration of the sites
    remedy: Correct the cause on that node.
  zh:
    title: 站点配置未生效
    message: 节点 {node} 无法应用站点配置
    remedy: 请在该节点上排除原因。
  page: sites
  command: waystation dr status
  manual: reference/configuration.md#site-configuration

- name: DR_LINK
  severity: warning
  scope: replica
  condition: the link has had a problem for three times `dr.leaseMs`
  en:
    title: Link between the sites interrupted
    message: The link of broker group {group} to site {site} does not work
    remedy: Check the other site and the network.
  zh:
    title: 站点间链路中断
    message: Broker 组 {group} 到站点 {site} 的链路不可用
    remedy: 请检查另一站点和网络。
  page: sites
  command: waystation dr status
  manual: tasks/disaster-recovery.md#monitor

- name: DR_LAG
  severity: warning
  scope: replica
  condition: the mirror's lag has reached half of its limit
  en:
    title: Mirror site lagging
    message: The mirror of broker group {group} at site {site} is {bytes} behind
    remedy: Check the mirror's disks and the link's bandwidth.
  zh:
    title: 镜像站点落后
    message: Broker 组 {group} 在站点 {site} 的镜像落后 {bytes}
    remedy: 请检查镜像站点的磁盘和链路带宽。
  page: sites
  command: waystation dr status
  manual: tasks/disaster-recovery.md#monitor

- name: DR_NOT_SYNC
  severity: warning
  scope: replica
  condition: a group that is configured as synchronous runs asynchronously
  en:
    title: Mirror not synchronous
    message: Broker group {group} confirms sends without waiting for its mirror at site {site}
    remedy: Restore the mirror site, and let it catch up.
  zh:
    title: 镜像未处于同步模式
    message: Broker 组 {group} 确认发送时不再等待站点 {site} 上的镜像
    remedy: 请恢复镜像站点并等待其追上。
  page: sites
  command: waystation dr status
  manual: tasks/disaster-recovery.md#synchronous-mode

- name: DR_FAILOVER
  severity: warning
  scope: replica
  condition: this site took over within the last hour
  en:
    title: Site failover
    message: Site {site} has taken over broker group {group}
    remedy: Restore the other site, and check its quarantine.
  zh:
    title: 已发生站点故障切换
    message: 站点 {site} 已接管 Broker 组 {group}
    remedy: 请恢复另一站点并检查其隔离区。
  page: sites
  command: waystation dr status
  manual: tasks/disaster-recovery.md#fail-back

- name: DR_SETTINGS
  severity: warning
  scope: replica
  condition: users or settings of the other site cannot be applied
  en:
    title: Users and settings not mirrored
    message: Node {node} cannot apply the users and settings of site {site}
    remedy: Check the link and the other site.
  zh:
    title: 用户和设置未同步
    message: 节点 {node} 无法应用站点 {site} 的用户和设置
    remedy: 请检查链路和另一站点。
  page: sites
  command: waystation dr status
  manual: tasks/disaster-recovery.md#differences

- name: DR_KEY_EXPIRY
  severity: warning
  scope: node
  condition: the DR link's key expires within 30 days
  en:
    title: Link key expires soon
    message: The key of the link between the sites has {value} days left on node {node}
    remedy: Rotate the key.
  zh:
    title: 站点链路密钥即将到期
    message: 节点 {node} 上的站点链路密钥还有 {value} 天到期
    remedy: 请轮换密钥。
  page: sites
  command: waystation dr rotate-key
  manual: tasks/disaster-recovery.md#rotate-the-key

# Backups
- name: BACKUP_FAILED
  severity: error
  scope: group
  condition: the last cluster or node backup of a broker group failed
  en:
    title: Backup failed
    message: The last backup of broker group {of} failed
    remedy: Find the cause in the backup history.
  zh:
    title: 备份失败
    message: Broker 组 {of} 的最近一次备份失败
    remedy: 请在备份历史中查看原因。
  page: backups
  manual: tasks/backup.md
  ownKind: true

- name: BACKUP_OLD
  severity: warning
  scope: group
  condition: the last backup is older than `BACKUP_HOURS`, if that is set; the value is its age in hours, or 0 without a backup
  en:
    title: Backup overdue
    message: Broker group {of} has no recent backup
    remedy: Take a backup, and check the schedule.
  zh:
    title: 备份已逾期
    message: Broker 组 {of} 没有近期的备份
    remedy: 请执行备份并检查备份计划。
  page: backups
  manual: tasks/backup.md
  ownKind: true

- name: BACKUP_IN_DATA
  severity: warning
  scope: node
  condition: "`backup.directory` or the newest [backup](../tasks/backup.md) of the node is inside its `data/` directory"
  en:
    title: Backup inside the data directory
    message: The backups of node {node} are inside its data directory, and would be lost with it
    remedy: Keep backups on another disk.
  zh:
    title: 备份位于数据目录内
    message: 节点 {node} 的备份位于其数据目录内，会随数据目录一同丢失
    remedy: 请将备份保存到其他磁盘。
  page: backups
  manual: tasks/backup.md#node-backups

# Security
- name: CERTIFICATE_URGENT
  severity: error
  scope: node
  condition: a node's certificate has less than 7 days and a tenth of its lifetime left, or has expired
  en:
    title: Certificate expires within a week
    message: A certificate of node {of} has {value} days left
    remedy: Renew the certificate.
  zh:
    title: 证书将在一周内到期
    message: 节点 {of} 的证书剩余有效期为 {value} 天
    remedy: 请更新证书。
  page: tls
  manual: tasks/tls.md#expiry-alarm
  ownKind: true

- name: CERTIFICATE_ENDS
  severity: warning
  scope: node
  condition: a node's certificate has less than 30 days and a quarter of its lifetime left
  en:
    title: Certificate expires within a month
    message: A certificate of node {of} has {value} days left
    remedy: Renew the certificate.
  zh:
    title: 证书将在一个月内到期
    message: 节点 {of} 的证书剩余有效期为 {value} 天
    remedy: 请更新证书。
  page: tls
  manual: tasks/tls.md#expiry-alarm
  ownKind: true

- name: SETUP_FAILED
  severity: critical
  scope: node
  condition: a set-up from the environment with access control, TLS or a join token has failed; the node refuses all clients
  en:
    title: Set-up failed
    message: Node {node} refuses all clients, because its set-up has failed
    remedy: Correct the variable, and restart the node.
  zh:
    title: 初始化失败
    message: 节点 {node} 初始化失败，因此拒绝所有客户端
    remedy: 请更正该环境变量，然后重启节点。
  page: nodes
  manual: tasks/containers.md#when-the-set-up-fails

- name: SETUP_KEYS_UNUSED
  severity: warning
  scope: node
  condition: the node has the variable `WAYSTATION_CLIENT_ACCESS_KEY`, but the cluster had an account before and has never had a client user
  en:
    title: Access control was not set up
    message: Node {node} was given a client's access key, but access control is off
    remedy: Create a client user and turn access control on, or remove the variable.
  zh:
    title: 访问控制未设置
    message: 节点 {node} 配置了客户端 AccessKey，但访问控制未开启
    remedy: 请创建客户端用户并开启访问控制，或删除该环境变量。
  page: client-users
  manual: tasks/containers.md#when-the-set-up-fails

- name: CLIENT_USERS_MISSING
  severity: critical
  scope: node
  condition: access control is on and the node has lost its client users; it refuses all clients
  en:
    title: Client users lost
    message: Node {node} refuses all clients, because it has lost its client users
    remedy: Start the controller, or restore or create the users.
  zh:
    title: 客户端用户丢失
    message: 节点 {node} 丢失了客户端用户，因此拒绝所有客户端
    remedy: 请启动控制器，或恢复、重新创建用户。
  page: client-users
  manual: tasks/security.md#access-control

- name: CLIENT_CERTIFICATES_MISSING
  severity: critical
  scope: node
  condition: client certificates are on and the node has lost their rules; it accepts no client's certificate
  en:
    title: Client certificate rules lost
    message: Node {node} accepts no client certificate, because it has lost their rules
    remedy: Start the controller, or set up client certificates again.
  zh:
    title: 客户端证书规则丢失
    message: 节点 {node} 丢失了客户端证书规则，因此不接受任何客户端证书
    remedy: 请启动控制器，或重新配置客户端证书。
  page: client-certificates
  manual: tasks/client-certificates.md#nodes

- name: CLIENT_CERTIFICATES_NEED_TLS
  severity: error
  scope: node
  condition: client certificates are on, but TLS is disabled, for example at a mirror site; if they are required, the node refuses all clients
  en:
    title: Client certificates need TLS
    message: Node {node} cannot check client certificates, because its TLS is disabled
    remedy: Enable TLS, or turn client certificates off.
  zh:
    title: 客户端证书需要 TLS
    message: 节点 {node} 未启用 TLS，因此无法校验客户端证书
    remedy: 请启用 TLS，或关闭客户端证书。
  page: tls
  manual: tasks/client-certificates.md#nodes

- name: CLIENT_CA_ISSUER_MISSING
  severity: warning
  scope: node
  condition: the issuer of a client CA is not stored, and another client CA may have revoked it
  en:
    title: Issuer of a client CA missing
    message: Node {node} lacks the issuer of the client CA {subject}, which may have been revoked
    remedy: Add the CAs between it and the trusted root. If it belongs to another hierarchy, acknowledge the alarm.
  zh:
    title: 缺少客户端 CA 的签发者
    message: 节点 {node} 缺少客户端 CA {subject} 的签发者，该 CA 可能已被吊销
    remedy: 请添加它与受信任根 CA 之间的 CA。如果它属于其他证书体系，请确认此告警。
  page: client-certificates
  manual: tasks/client-certificates.md#revocation

- name: CLIENT_CA_EXPIRES
  severity: error
  scope: node
  condition: a trusted client CA expires within 30 days, or has expired
  en:
    title: Client CA expires
    message: The client CA {subject} on node {node} has expired, or does so within 30 days
    remedy: Add its successor, then remove it.
  zh:
    title: 客户端 CA 即将到期
    message: 节点 {node} 上的客户端 CA {subject} 已过期或将在 30 天内过期
    remedy: 请先添加新的 CA，再将其移除。
  page: client-certificates
  manual: tasks/client-certificates.md

- name: CLIENT_CRL_OUTDATED
  severity: error
  scope: node
  condition: a revocation list has passed its next update time
  en:
    title: Revocation list outdated
    message: The revocation list {subject} on node {node} is outdated, so later revocations do not apply
    remedy: Upload the current list.
  zh:
    title: 吊销列表已过期
    message: 节点 {node} 上的吊销列表 {subject} 已过期，之后的吊销不会生效
    remedy: 请上传最新的列表。
  page: client-certificates
  manual: tasks/client-certificates.md#revocation

- name: SECRETS_LOCKED
  severity: critical
  scope: node
  condition: the node lacks the key of the stored secrets
  en:
    title: Stored secrets locked
    message: Node {node} lacks the key of the stored secrets
    remedy: Start a node that has the key, or enter the recovery passphrase.
  zh:
    title: 无法解密已存储的机密
    message: 节点 {node} 缺少用于解密已存储机密的密钥
    remedy: 请启动持有密钥的节点，或输入恢复口令。
  page: secrets
  command: waystation secrets unlock
  manual: tasks/secrets.md#a-lost-key

- name: TLS_CA_LOCKED
  severity: error
  scope: node
  condition: the node lacks the key of the cluster CA
  en:
    title: Cluster CA locked
    message: Node {node} lacks the key of the cluster CA, and cannot issue certificates
    remedy: Start a node that has the key, or enter the recovery passphrase. If the CA is lost, restore a backup or replace the CA.
  zh:
    title: 无法解密集群 CA
    message: 节点 {node} 缺少集群 CA 的密钥，无法签发证书
    remedy: 请启动持有密钥的节点，或输入恢复口令。如果 CA 已丢失，请恢复备份或更换 CA。
  page: secrets
  command: waystation secrets unlock
  manual: tasks/secrets.md#a-lost-key

- name: SECRETS_KEY_FILE
  severity: error
  scope: node
  condition: the node cannot write or read its key file
  en:
    title: Key file unusable
    message: Node {node} cannot read or write its key file
    remedy: Check the file's permissions and the disk.
  zh:
    title: 密钥文件不可用
    message: 节点 {node} 无法读写其密钥文件
    remedy: 请检查文件权限和磁盘。
  page: secrets
  manual: tasks/secrets.md

- name: SECRET_ROTATION_UNFINISHED
  severity: warning
  scope: node
  condition: a rotation has stopped halfway for 30 s, so the node still accepts the previous cluster secret
  en:
    title: Rotation unfinished
    message: Node {node} still accepts the previous cluster secret
    remedy: Start the missing nodes, or rotate the cluster secret again and exclude them.
  zh:
    title: 密钥轮换未完成
    message: 节点 {node} 仍然接受旧的集群密钥
    remedy: 请启动缺失的节点，或重新轮换集群密钥并排除它们。
  page: secrets
  command: waystation secrets rotate-cluster-secret
  manual: tasks/secrets.md#interruptions

- name: CLUSTER_SECRET_OUTDATED
  severity: warning
  scope: node
  condition: the container's variable or mounted secret has a cluster secret that was rotated, so the node could not rejoin with a new volume
  en:
    title: Container has an outdated cluster secret
    message: The container of node {node} has an outdated cluster secret, and could not rejoin with a new volume
    remedy: Give the container the current cluster secret, which is in etc/cluster.secrets.
  zh:
    title: 容器的集群密钥已过期
    message: 节点 {node} 的容器中的集群密钥已过期，更换存储卷后将无法重新加入
    remedy: 请将当前的集群密钥（位于 etc/cluster.secrets）提供给容器。
  page: secrets
  manual: tasks/secrets.md#the-cluster-secret

- name: SETUP_VALUE_UNUSED
  severity: warning
  scope: node
  condition: a container's changed variable could not be applied to the running cluster, for the reason that the alarm gives
  en:
    title: Changed variable not applied
    message: Node {node} could not apply a changed variable to the cluster
    remedy: Correct the variable, or make the same change in the console. Then restart the node.
  zh:
    title: 变量的更改未生效
    message: 节点 {node} 无法将已更改的变量应用到集群
    remedy: 请更正该变量，或在控制台中进行相同的更改，然后重启节点。
  page: nodes
  manual: tasks/containers.md#variables

- name: SECRETS_DISCARDED
  severity: warning
  scope: node
  condition: the named features, such as the backup schedule, stay off since their secrets were discarded or missing from a restored backup
  en:
    title: Secrets discarded
    message: On node {node}, {value} features are off because their secrets were discarded
    remedy: Set up the affected features again.
  zh:
    title: 机密已被丢弃
    message: 节点 {node} 上有 {value} 项功能因机密被丢弃而停用
    remedy: 请重新配置受影响的功能。
  page: secrets
  manual: tasks/secrets.md#a-lost-key

- name: SECURITY_CHANGE_HELD
  severity: error
  scope: node
  condition: a node's settings file would weaken security, so the previous values stay in force
  en:
    title: Weaker security settings unconfirmed
    message: Node {node} holds back {value} changed settings that would weaken security
    remedy: If the change is intended, confirm the node's settings.
  zh:
    title: 降低安全性的配置待确认
    message: 节点 {node} 暂缓应用 {value} 项会降低安全性的配置
    remedy: 若确需此更改，请确认该节点的配置。
  page: nodes
  command: waystation node confirm-settings NODE
  manual: tasks/recovery.md#weaker-security-settings

- name: DATA_READABLE
  severity: warning
  scope: node
  condition: every user of the machine can enter the node's `data/` directory, and so read its messages
  en:
    title: Data readable by other users
    message: Every user of the machine can read the messages of node {node}
    remedy: Restrict the data directory to the node's user. No restart is needed.
  zh:
    title: 其他用户可读取数据
    message: 该机器上的所有用户都能读取节点 {node} 的消息
    remedy: 请将数据目录设为仅节点的运行用户可访问，无需重启。
  page: nodes
  command: chmod 700 HOME/data
  manual: reference/files.md#permissions

- name: METRICS_EXPOSED
  severity: warning
  scope: node
  condition: within the last day, a proxy on the node's machine appeared to make `/metrics` readable without a token
  en:
    title: Metrics readable without a token
    message: A proxy appears to make the metrics of node {node} readable without a token
    remedy: Add the proxy to the trusted proxies.
  zh:
    title: 指标无需令牌即可读取
    message: 某个代理似乎使节点 {node} 的指标无需令牌即可读取
    remedy: 请将该代理加入可信代理。
  page: settings
  manual: tasks/reverse-proxy.md#metrics

# Monitoring and plugins
- name: AUDIT_FORWARDING
  severity: error
  scope: node
  condition: the node has failed twice in a row to deliver to the syslog receiver
  en:
    title: Audit forwarding failed
    message: Node {node} cannot deliver audit records to the syslog receiver
    remedy: Check the syslog receiver.
  zh:
    title: 审计转发失败
    message: 节点 {node} 无法将审计记录发送到 syslog 接收端
    remedy: 请检查 syslog 接收端。
  page: syslog
  manual: tasks/monitoring.md#audit-to-syslog

- name: AUDIT_RECORDS_LOST
  severity: error
  scope: node
  condition: within the last hour, the node found that audit records were deleted before they were forwarded
  en:
    title: Audit records not forwarded
    message: Node {node} deleted {value} audit records before it had forwarded them
    remedy: Check the syslog receiver.
  zh:
    title: 审计记录未转发即被删除
    message: 节点 {node} 有 {value} 条审计记录未转发即被删除
    remedy: 请检查 syslog 接收端。
  page: syslog
  manual: tasks/monitoring.md#audit-to-syslog

- name: NOTIFICATION_FAILED
  severity: error
  scope: node
  condition: the webhook or the mail server has failed three times, and notifications wait
  en:
    title: Notifications not delivered
    message: Node {node} cannot deliver its notifications, of which {value} are waiting
    remedy: Check the receiver with a test notification.
  zh:
    title: 通知发送失败
    message: 节点 {node} 无法发送通知，有 {value} 条通知在等待
    remedy: 请发送测试通知以检查接收端。
  page: settings
  manual: tasks/monitoring.md#notifications

- name: NOTIFICATION_SET_ASIDE
  severity: warning
  scope: node
  condition: in the last 24 hours, an event was given up because the receiver kept rejecting it while it accepted others
  en:
    title: Notification set aside
    message: Node {node} has given up {value} notifications that the receiver kept rejecting
    remedy: Read the event in the node's log, and check the receiver's filters.
  zh:
    title: 通知已被搁置
    message: 节点 {node} 放弃了 {value} 条被接收端反复拒绝的通知
    remedy: 请在节点日志中查看该事件，并检查接收端的过滤规则。
  page: settings
  manual: tasks/monitoring.md#notifications

- name: RECIPIENT_REFUSED
  severity: error
  scope: node
  condition: the mail server refused a recipient of the last alarm mail; the alarm names the address
  en:
    title: Mail recipient refused
    message: The mail server has refused {value} recipients of the last alarm mail from node {node}
    remedy: Correct the recipients.
  zh:
    title: 邮件收件人被拒绝
    message: 节点 {node} 的上一封告警邮件有 {value} 个收件人被邮件服务器拒绝
    remedy: 请更正收件人。
  page: settings
  manual: tasks/monitoring.md#notifications

- name: ALARMS_INCOMPLETE
  severity: error
  scope: node
  condition: a component failed to report its alarms, or has more than 200
  en:
    title: Alarm list incomplete
    message: Node {node} has alarms that are not listed
    remedy: Resolve the listed alarms, and read the node's log.
  zh:
    title: 告警列表不完整
    message: 节点 {node} 有告警未被列出
    remedy: 请先处理已列出的告警，并查看节点日志。
  page: log?node={node}
  manual: tasks/troubleshooting.md#logs

- name: PLUGIN
  severity: warning
  scope: node
  condition: a plugin reports a problem
  en:
    title: Plugin alarm
    message: "Plugin {subject} on node {of}: {detail}"
    remedy: Follow the plugin's message.
  zh:
    title: 插件告警
    message: 节点 {of} 上的插件 {subject}：{detail}
    remedy: 请按插件的提示处理。
  page: plugins
  manual: reference/writing-plugins.md#actions-alarms-and-metrics
  ownKind: true

- name: PLUGIN_NOT_INSTALLED
  severity: error
  scope: node
  condition: the node could not download or start a plugin of the cluster; the alarm says why
  en:
    title: Plugin not installed
    message: Node {node} does not run the cluster's plugin {subject}
    remedy: Correct the cause, or install the plugin again.
  zh:
    title: 插件未安装
    message: 节点 {node} 未运行集群的插件 {subject}
    remedy: 请排除原因，或重新安装插件。
  page: plugins
  manual: tasks/plugins.md#installing-on-all-nodes

- name: MIGRATION_CONSUMER_BEHIND
  severity: error
  scope: node
  condition: a consumer of a switched topic is connected only to RocketMQ
  en:
    title: Consumer misses a switched topic
    message: A consumer of group {subject} is connected only to RocketMQ, and misses new messages
    remedy: Give it this cluster's name-server address, or roll the topic back.
  zh:
    title: 消费者遗漏已切换的主题
    message: 消费组 {subject} 的一个消费者只连接了 RocketMQ，因而收不到新消息
    remedy: 请为其配置本集群的 NameServer 地址，或回滚该主题。
  page: migration
  manual: tasks/migrate-rocketmq.md#failures

- name: MIGRATION_BLOCKED
  severity: error
  scope: node
  condition: a migration has been unable to observe RocketMQ or this cluster for 10 s; the alarm says why
  en:
    title: Migration blocked
    message: The migration on node {node} cannot observe RocketMQ or this cluster
    remedy: Correct the cause. The migration then continues.
  zh:
    title: 迁移受阻
    message: 节点 {node} 上的迁移无法获取 RocketMQ 或本集群的状态
    remedy: 请排除原因，之后迁移将继续。
  page: migration
  manual: tasks/migrate-rocketmq.md#failures

- name: MIGRATION_STALLED
  severity: warning
  scope: node
  condition: a switch or rollback has waited for its consumers or its barrier for more than 5 minutes
  en:
    title: Topic migration stalled
    message: The move of topic {subject} has waited for more than 5 minutes
    remedy: Let the named groups catch up, or force the move.
  zh:
    title: 主题迁移停滞
    message: 主题 {subject} 的迁移已等待超过 5 分钟
    remedy: 请让所列消费组追上进度，或强制迁移。
  page: migration
  manual: tasks/migrate-rocketmq.md#failures

- name: SENDS_DROPPED
  severity: warning
  scope: node
  level: 7
  condition: a send of an OpenWire, AMQP or STOMP client was not stored, and the client did not await its outcome; the alarm names the latest such client, and lasts 10 minutes
  en:
    title: Unconfirmed sends dropped
    message: Node {node} dropped sends of the protocol {subject} whose client may not have noticed
    remedy: Remove the cause that the details name, and have the application send its messages again.
  zh:
    title: 未确认的消息被丢弃
    message: 节点 {node} 丢弃了协议 {subject} 的消息，客户端可能并未察觉
    remedy: 请排除详情中指出的原因，然后让应用重新发送这些消息。
  page: connections
  manual: tasks/activemq.md#asynchronous-sends

- name: PROTOCOL_PORT
  severity: error
  scope: node
  condition: the port of a protocol plugin cannot be opened; the node retries every second
  en:
    title: Protocol port not open
    message: Node {node} cannot open the port of the protocol {subject}
    remedy: Free the port, or choose another.
  zh:
    title: 协议端口无法打开
    message: 节点 {node} 无法打开协议 {subject} 的端口
    remedy: 请释放该端口，或改用其他端口。
  page: plugins
  manual: tasks/plugins.md#protocol-plugins
