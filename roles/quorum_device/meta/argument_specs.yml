---
argument_specs:
  main:
    short_description: Run the quorum device of a Corosync cluster
    options:
      quorum_device_address:
        type: str
        description: Address on which the device listens.
      quorum_device_certificate:
        type: path
        description: Directory with cert.pem and key.pem. The certificate must have the name quorum-device.
      quorum_device_authority:
        type: path
        description: Certificate of the CA that signed the members' certificates.
