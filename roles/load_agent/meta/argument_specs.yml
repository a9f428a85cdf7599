---
argument_specs:
  main:
    short_description: Tell load balancers how busy this node is
    options:
      load_agent_address: {type: str, description: Address on which the agent listens.}
      load_agent_port: {type: int, description: Port on which the agent listens.}
