# Slurm with two controllers, a login node and two compute nodes. The controllers also hold the accounting and the shares.
# Run `cluster up`, then try `cluster ssh login -- srun -N2 hostname` and `cluster bench slurm`.
name: {name}
provider: podman # for your own machines: `existing`, with each node's address

lab: {release: trixie}

network:
  subnet: "{net}.0/24"

nodes:
  ctl[1:2]: {}
  login: {}
  compute[1:2]: {}
  bak1: {}

backup: {nodes: [bak1]} # the accounting and the shares

load_balancers:
  edge:
    nodes: [ctl1, ctl2]
    virtual_ips:
      - address: "{net}.100" # the database, and the REST API at port 6821

databases:
  accounting:
    nodes: [ctl1, ctl2]
    arbiter: login
    through: edge
    schemas: [slurm]
    accounts:
      slurm: {schemas: [slurm], rights: owner}
    settings: {innodb_lock_wait_timeout: 900} # as slurmdbd recommends

shares:
  state:
    nodes: [ctl1, ctl2]
    arbiter: login
    mount: {path: /srv/slurm, nodes: [ctl1, ctl2]}
  home:
    nodes: [ctl1, ctl2]
    arbiter: login
    mount: {path: /srv/home, nodes: [login, "compute[1:2]"]}

slurm:
  controllers: [ctl1, ctl2]
  login: [login]
  partitions:
    main: {nodes: ["compute[1:2]"]} # processors, memory and GPUs are found
  state: state
  home: home
  accounting: {database: accounting}
  rest: {through: edge}
  users:
    researcher: {uid: 20001} # add `keys: [ssh-ed25519 AAAA...]` for logins
  # gpu_driver: true # installs Debian's driver for NVIDIA cards, and reboots those nodes

slo: {outage: 60s, failed_requests: 100} # for drills; the other controller waits for `takeover_after`
