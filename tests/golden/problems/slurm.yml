name: slurm
provider: podman
nodes:
  n[1:4]: {}
networks:
  compute: {subnet: 10.89.172.0/24, nodes: [n3]}
databases:
  main: {nodes: [n1, n2, n3], schemas: [slurm], accounts: {slurm: {schemas: [slurm]}}}
shares:
  files: {nodes: [n1, n2, n3], mount: {path: /srv/files, nodes: [n1]}}
slurm:
  controllers: [n1, n2, n3]
  partitions: {default: {nodes: [n3, n4, n9]}}
  state: files
  home: file
  accounting: {database: main}
  rest: {through: edge}
  users: {admin: {uid: 2000}, researcher: {uid: 2000}}
  config: |
    SlurmctldTimeout = 5
    clustername=other
