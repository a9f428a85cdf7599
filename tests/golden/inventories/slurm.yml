name: slurm
provider: podman
lab: {release: trixie}
network: {subnet: 10.89.171.0/24}

networks:
  compute: {subnet: 10.89.172.0/24, nodes: [n3, n4]}

firewall:
  clients: [192.0.2.0/24]

nodes:
  n[1:4]: {}

load_balancers:
  edge: {nodes: [n1, n2], virtual_ips: [{address: 10.89.171.100}]}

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
  login_from: [198.51.100.0/24]
  partitions:
    main: {nodes: [n3, n4]}
    gpu: {nodes: [n4], max_time: 2h, options: PriorityTier=2}
  state: files
  home: files
  accounting: {database: main}
  rest: {through: edge}
  users: {researcher: {uid: 20001}}
  config: |
    DefMemPerCPU=100
  health_checks: {scratch: mountpoint /scratch}

monitoring: {nodes: [n2, n3], interval: 5s}
