# Two controllers, and two compute nodes, one of which is also the login node.
# Services: slurm
# Needs: podman
# Heavy: a database, a share and Slurm
name: c-slurm
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.174.0/24}

nodes:
  n[1:4]: {}

load_balancers:
  edge: {nodes: [n1, n2], virtual_ips: [{address: 10.89.174.100}]}

databases:
  main:
    nodes: [n1, n2]
    arbiter: n3
    through: edge
    schemas: [slurm]
    accounts: {slurm: {schemas: [slurm], rights: owner}}

shares:
  files:
    nodes: [n1, n2]
    arbiter: n3
    mount: {path: /srv/files, nodes: ["n[1:4]"]}

slurm:
  controllers: [n1, n2]
  login: [n3]
  partitions: {main: {nodes: [n3, n4]}}
  state: files
  home: files
  accounting: {database: main}
  rest: {through: edge}
  users: {researcher: {uid: 20001}, leaver: {uid: 20002}}
  node_timeout: 20s

monitoring: {nodes: [n2, n3], interval: 5s}
