---
argument_specs:
  main:
    short_description: Delay and drop packets between the sites of a lab
    options:
      distance_round_trip_ms:
        type: int
        description: Time that is added to a round trip, in milliseconds. This node adds half of it.
      distance_loss_percent:
        type: float
        description: Percentage of packets to drop. It applies to packets from other sites.
      distance_remote_addresses:
        type: list
        elements: str
        description: IPv4 addresses of the nodes and virtual IPs at other sites.
      distance_moving_addresses:
        type: list
        elements: str
        description: Virtual IPs that can move between sites. Packets from such an IP to other sites are delayed by the sender.
