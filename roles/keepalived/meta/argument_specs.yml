---
argument_specs:
  main:
    short_description: Use VRRP to assign virtual IPs to nodes whose service is healthy
    options:
      keepalived_address:
        type: str
        description: Address of this node.
      keepalived_interface:
        type: str
        description: Interface for the virtual IPs. The default is the interface that has keepalived_address.
      keepalived_instances:
        type: list
        elements: dict
        description: VRRP instances, one for each virtual IP.
        options:
          name:
            type: str
            required: true
            description: Name of the instance.
          router_id:
            type: int
            required: true
            description: Virtual router ID (VRID) from 1 to 255. It must be the same on the instance's nodes, and unique in the network.
          priority:
            type: int
            required: true
            description: Priority from 1 to 254. The node with the highest priority holds the address.
          virtual_address:
            type: str
            required: true
            description: The virtual IP with its prefix length, for example 10.0.0.100/24.
          peers:
            type: list
            elements: str
            required: true
            description: Addresses of the other nodes of the instance.
          ahead:
            type: list
            elements: str
            description: Inventory names of the nodes with a higher priority. Open requests finish before the address moves to one of them.
          address:
            type: str
            description: This node's address for the instance, if it is not keepalived_address.
          interface:
            type: str
            description: Interface that gets the virtual IP, if that is not the interface on which advertisements are sent.
          gateway:
            type: dict
            description: A further `address`, with its prefix length, that moves along. It goes to the interface with the address `beside`.
          config:
            type: str
            description: Additional lines for the vrrp_instance block.
      keepalived_advert_ms:
        type: int
        description: Milliseconds between advertisements.
      keepalived_preempt:
        type: bool
        description: Whether the node with the highest priority takes its address back when that node is available again.
      keepalived_drained:
        type: bool
        description: >-
          Whether this node is drained, which means that it should hold an address only if no other node can. A drained node gives
          up its addresses when its configuration changes, even if keepalived_preempt is false.
      keepalived_unicast:
        type: bool
        description: Whether advertisements are sent to each peer, instead of by multicast.
      keepalived_notify:
        type: str
        description: Your own program, which is called when an instance changes its state. Empty if there is none.
      keepalived_service:
        type: str
        description: systemd unit that must be running for the node to hold an address. Empty if there is none.
      keepalived_check_url:
        type: str
        description: URL that returns a 2xx status while the service is healthy. Empty if it is not checked.
      keepalived_servers_url:
        type: str
        description: >-
          URL that returns status 503 while the service is running but has no healthy backend server. Empty if it is not checked.
      keepalived_servers_peers:
        type: list
        elements: str
        description: The URLs that correspond to keepalived_servers_url on the other nodes.
      keepalived_servers_patience:
        type: int
        description: Seconds after which a node without a healthy backend server gives its addresses to a node with a healthy server.
      keepalived_watch:
        type: dict
        description: >-
          Targets that cluster-vip-watch.service probes with TCP connections, each as ADDRESS:PORT. `local` is a port of
          keepalived_service on this node. `peers` lists one port for every other node. `servers` lists one port for every backend
          server. Without `servers`, packet loss and isolation are not detected. If this variable is empty,
          cluster-vip-watch.service is not installed.
      keepalived_lvs:
        type: bool
        description: Whether keepalived_service is that of the role `lvs`.
      keepalived_extra_config:
        type: str
        description: Additional blocks for the end of keepalived.conf.
