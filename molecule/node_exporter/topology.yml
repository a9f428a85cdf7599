# A time server without a virtual IP, which is also the monitoring node.
name: m-node-exporter
provider: podman
network: {subnet: 10.89.85.0/26}

nodes:
  lb1: {}

time: {servers: [lb1]}

monitoring: {nodes: [lb1]}
