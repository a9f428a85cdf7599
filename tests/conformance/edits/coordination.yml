---
coordination:
  - {rename: {coordination.locks: locks2, coordination.flags: flags2}, asks: coordination.locks, undo: true}
  - {set: {coordination.locks.quota: 64m}, asks: coordination.locks.quota}
  - {set: {coordination.flags.memory: 192m}, asks: coordination.flags.memory}
  - {set: {coordination.locks.accounts.shop.prefixes: [/other/]}, asks: coordination.locks.accounts.shop.prefixes}
  - {rename: {coordination.flags.accounts.shop: other}, asks: coordination.flags.accounts.shop}
  - {set: {coordination.locks.engine: zookeeper}, remove: [coordination.flags], asks: coordination.locks.engine}
