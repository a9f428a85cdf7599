# Two members with a quorum device and two links. A group follows the promoted instance of a clone.
# Services: pacemaker
name: c-pacemaker
provider: podman
network: {subnet: 10.89.238.0/24}
networks: {management: {subnet: 10.89.241.0/24}}

nodes:
  n[1:3]: {}

system: {packages: [nginx-light]}

pacemaker:
  nodes: [n1, n2]
  quorum_device: n3
  links: [cluster, management]
  fencing: {ipmi: {}}
  resources:
    state: {agent: "ocf:pacemaker:Stateful", clone: {promotable: true}}
  groups:
    web: {address: 10.89.238.100, service: nginx, ports: [80]}
  constraints:
    colocation: [{resource: web, with_resource: state, with_role: Promoted}]
    order: [{first: state, first_action: promote, then: web}]

monitoring: {nodes: [n3], interval: 5s}
