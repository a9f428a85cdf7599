# Two gateways with addresses in an outer and an inner network. If a gateway loses either network, all of its virtual
# IPs move to the other gateway. keepalived reports each move to a program on the node.
# Source: zillow/linuxgateway, etc/keepalived/keepalived.conf
name: configurations
provider: podman
network: {subnet: 10.89.80.0/24}
networks: {service: {subnet: 10.89.81.0/24, nodes: [lb1, lb2, lb3]}}
nodes: {lb1: {}, lb2: {}, lb3: {}, app1: {}}
load_balancers:
  gateway:
    nodes: [lb1, lb2]
    vrrp: {advert_interval: 1s, notify: /usr/bin/logger}
    virtual_ips:
      - {address: 10.89.81.100, prefer: lb1, config: &inside "track_interface {\n    eth0\n}"}
      - {address: 10.89.81.101, prefer: lb1, config: *inside}
      - {address: 10.89.80.100, prefer: lb1, config: "track_interface {\n    eth1\n}"}
    frontends:
      web: {bind: 80, backend: web}
    backends:
      web: {nodes: [app1], port: 3000}
