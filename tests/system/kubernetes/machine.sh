#!/usr/bin/env bash
# Usage: machine.sh DIRECTORY
# Runs a Kubernetes cluster of one machine until its standard input ends. A kubelet changes settings of the whole
# machine, so this runs only as the first process of new namespaces, and makes those settings read-only first.
set -euo pipefail
cd "$1"
exec 3>&1 >> machine.log 2>&1
address=10.244.0.1

require_namespaces() {
  if (($$ != 1)) || [[ $(readlink /proc/self/ns/mnt) == "${OUTER_MOUNTS:?}" ]] || (($(ip -o link show up | wc -l))); then
    echo "machine.sh needs its own network, mount and process namespaces" >&2
    exit 2
  fi
}

protect_machine() {
  local mount setting
  mount --make-rprivate /
  for mount in $(findmnt --raw --noheadings --submounts --output TARGET /sys); do
    mount -o remount,bind,ro "$mount"
  done
  mount --bind /proc/sys /proc/sys
  mount --bind /proc/sys/net /proc/sys/net
  mount -o remount,bind,ro /proc/sys
  # The kubelet refuses to start unless it reads these values.
  for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
    kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
    echo "${setting#*=}" > "sysctl-${setting//[\/=]/-}"
    mount --bind "sysctl-${setting//[\/=]/-}" "/proc/sys/${setting%=*}"
  done
  echo "nameserver $address" > resolv.conf
  mount --bind resolv.conf /etc/resolv.conf
  mkdir -p var/lib var/log
  mount -t tmpfs none /run
  mount --bind var/lib /var/lib
  mount --bind var/log /var/log
}

create_network() {
  ip link set lo up
  ip link add pods address 02:00:00:00:00:01 type bridge
  ip address add $address/24 dev pods
  ip link set pods up
  ip route add 10.96.0.0/24 dev pods
  echo 1 > /proc/sys/net/ipv4/ip_forward
  mkdir cni
  cat > cni/pods.conflist << END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "pods", "isDefaultGateway": true,
 "hairpinMode": true, "ipam": {"type": "host-local", "subnet": "10.244.0.0/24"}}]}
END
}

start_runtime() {
  printf '#!/bin/sh\nexec runc --rootless=true "$@"\n' > runc.sh
  chmod +x runc.sh
  cat > containerd.toml << END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "docker.io/library/haproxy:2.6"
disable_cgroup = true
disable_apparmor = true
restrict_oom_score_adj = true
cni = {bin_dir = "/usr/lib/cni", conf_dir = "$PWD/cni"}
[plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
runtime_type = "io.containerd.runc.v2"
options = {BinaryName = "$PWD/runc.sh"}
END
  containerd --config containerd.toml &> containerd.log &
  until ctr version &> /dev/null; do sleep 0.2; done
}

# An image with this machine's HAProxy stands in for the official one, and also keeps each pod's namespaces.
load_haproxy() {
  local program
  mkdir -p haproxy/{bin,dev,proc,sys}
  for program in haproxy dash sleep; do
    program=$(PATH=/usr/sbin:/usr/bin command -v $program)
    cp "$program" haproxy/bin
    ldd "$program" | grep -o '/[^ ]*' | xargs cp --parents --dereference --target-directory haproxy
  done
  ln -s dash haproxy/bin/sh
  umoci init --layout layout
  umoci new --image layout:2.6
  umoci insert --image layout:2.6 haproxy /
  umoci config --image layout:2.6 --config.env PATH=/bin --config.cmd sleep --config.cmd infinity --config.stopsignal SIGUSR1
  tar -C layout -c . | ctr --namespace k8s.io images import --base-name docker.io/library/haproxy -
}

start_kubernetes() {
  local common=(--kubeconfig kubeconfig --leader-elect=false --secure-port 0)
  openssl genrsa -out accounts.key 2048
  echo 'secret,admin,admin,system:masters' > tokens.csv
  cat > kubeconfig << END
{"apiVersion": "v1", "kind": "Config", "current-context": "test",
 "clusters": [{"name": "test", "cluster": {"server": "https://127.0.0.1:6443", "insecure-skip-tls-verify": true}}],
 "users": [{"name": "test", "user": {"token": "secret"}}],
 "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}
END
  cat > kubelet.yaml << END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {anonymous: {enabled: true}, webhook: {enabled: false}}
authorization: {mode: AlwaysAllow}
clusterDNS: [$address]
clusterDomain: cluster.local
resolvConf: ""
protectKernelDefaults: true
cgroupsPerQOS: false
enforceNodeAllocatable: []
failSwapOn: false
makeIPTablesUtilChains: false
localStorageCapacityIsolation: false
evictionHard: {memory.available: "0%", nodefs.available: "0%", imagefs.available: "0%"}
imageGCHighThresholdPercent: 100
volumePluginDir: /var/lib/volume-plugins
syncFrequency: 10s
END
  etcd --data-dir etcd --unsafe-no-fsync --log-level error &
  kube-apiserver --etcd-servers http://127.0.0.1:2379 --cert-dir certificates --advertise-address $address \
    --service-cluster-ip-range 10.96.0.0/24 --token-auth-file tokens.csv --kubelet-preferred-address-types InternalIP \
    --service-account-issuer test --service-account-key-file accounts.key \
    --service-account-signing-key-file accounts.key &> apiserver.log &
  until kubectl get namespace default &> /dev/null; do sleep 1; done
  kube-controller-manager "${common[@]}" --flex-volume-plugin-dir /var/lib/volume-plugins &> controller.log &
  kube-scheduler "${common[@]}" &> scheduler.log &
  kubelet --kubeconfig kubeconfig --config kubelet.yaml --hostname-override machine --node-ip $address &> kubelet.log &
  kube-proxy --kubeconfig kubeconfig --hostname-override machine --proxy-mode nftables --cluster-cidr 10.244.0.0/24 \
    --conntrack-max-per-core 0 &> proxy.log &
}

# Stands in for CoreDNS, with the records of Services and of the pods of headless ones.
start_dns() {
  local dns
  touch records
  dnsmasq --no-daemon --no-resolv --no-hosts --conf-file=/dev/null --local=/#/ --local-ttl 5 --addn-hosts "$PWD/records" \
    --listen-address $address --bind-interfaces &> dns.log &
  dns=$!
  kubectl get endpointslices --all-namespaces --watch --output name | while read -r; do
    while read -r -t 0.2; do :; done
    kubectl get services,endpointslices --all-namespaces --output json | jq -r '.items[]
      | ".\(.metadata.namespace).svc.cluster.local" as $domain | .metadata.labels["kubernetes.io/service-name"] as $service
      | if .kind == "Service" then select(.spec.clusterIP != "None") | "\(.spec.clusterIP) \(.metadata.name)\($domain)"
        else .endpoints // [] | .[] | select(.hostname and .conditions.ready) | "\(.addresses[0]) \(.hostname).\($service)\($domain)"
        end' > records.new
    mv records.new records
    kill -HUP $dns
  done &
}

create_volumes() {
  local n
  for n in 1 2 3 4; do
    mkdir -p /var/lib/volumes/$n
    cat << END
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-$n}
spec:
  capacity: {storage: 100Gi}
  accessModes: [ReadWriteOnce]
  local: {path: /var/lib/volumes/$n}
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: Exists}]}]}}
END
  done | kubectl create --filename -
}

require_namespaces
protect_machine
create_network
start_runtime
load_haproxy
start_kubernetes
start_dns
create_volumes
kubectl label namespace default pod-security.kubernetes.io/enforce=restricted
kubectl wait --for create node/machine --timeout 5m
kubectl wait --for condition=Ready node/machine --timeout 5m
echo ready >&3
cat
