globalWhiteRemoteAddresses:
  - 10.1.*.*
accounts:
  - accessKey: checkout
    secretKey: "hidden#1:'x'" # quoted
    whiteRemoteAddress:
    admin: false
    defaultGroupPerm: SUB
    topicPerms:
      - Orders=SUB|PUB
      - Prices = SUB
    groupPerms: [Audit=DENY]
  - accessKey: operations
    secretKey: 00123456
    whiteRemoteAddress: 192.168.0.{1,2}
    admin: true
