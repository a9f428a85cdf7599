# One node that is both the time server and the monitoring node. It has no virtual IP.
name: m-node-exporter
provider: podman
network: {subnet: 10.89.85.0/26}

nodes:
  lb1: {}

time: {servers: [lb1]}

monitoring: {nodes: [lb1]}
