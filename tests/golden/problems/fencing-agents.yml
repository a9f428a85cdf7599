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
    agents:
      pdu: {agent: fence_apc, nodes: [n1, n2], plugs: {n1: "1", n2: "1", n3: "3"}, options: {port: 23}}
      ipmi: {agent: fence_sbd}
    sbd: {}
    levels: [[sbd], [pdus], [ipmi]]
