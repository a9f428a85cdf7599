---
argument_specs:
  main:
    short_description: Accept the packets that LVS directors forward
    options:
      lvs_server_address: {type: str, description: Address of this node to which the directors send packets.}
      lvs_server_services:
        type: list
        elements: dict
        description: The virtual services of which this node is a real server.
        options:
          forwarding: {type: str, required: true, choices: [direct, nat, tunnel], description: How packets reach this node.}
          address: {type: str, description: 'The virtual IP, for direct and tunnel.'}
          protocol: {type: str, choices: [tcp, udp], description: 'For nat, the protocol of the server.'}
          port: {type: int, description: 'For nat, the port of the server.'}
          gateway: {type: str, description: 'For nat, the address of the active director, through which replies go.'}
          directors: {type: list, elements: str, description: 'For nat, the addresses from which health checks come.'}
