name: rack
provider: existing
network: {subnet: 192.0.2.0/24}
system: {release: trixie}
nodes:
  n1: {address: 192.0.2.11}
  n2: {address: 192.0.2.12}
  n3: {address: 192.0.2.13}
  other: {address: 192.0.2.14}
pacemaker:
  nodes: [n1, n2, n3]
  fencing:
    ipmi:
      options: {password: hunter2, verbose: 1}
      nodes:
        n1: {address: 192.0.2.101}
        n2: {address: 192.0.2.101}
        other: {address: 192.0.2.104}
    redfish: {}
