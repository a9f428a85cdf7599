---
argument_specs:
  main:
    short_description: Encrypt connections between nodes with IPsec
    options:
      ipsec_name: {type: str, description: The name in this node's certificate.}
      ipsec_peers:
        type: list
        elements: dict
        description: The addresses at the other ends.
        options:
          name: {type: str, required: true, description: The name in the other node's certificate.}
          address: {type: str, required: true, description: Its address.}
          own_address: {type: str, required: true, description: This node's address in that network.}
          ports: {type: list, elements: int, required: true, description: The TCP ports of the other node.}
          own_ports: {type: list, elements: int, required: true, description: The TCP ports of this node.}
      ipsec_certificate: {type: str, description: Directory with cert.pem and key.pem.}
      ipsec_authority: {type: str, description: File with the root CA certificate.}
