---
argument_specs:
  main:
    short_description: Export files as LUNs by iSCSI
    options:
      san_target_name: {type: str, description: iSCSI name of the target.}
      san_target_portals: {type: list, elements: str, description: Addresses on which the target listens.}
      san_target_luns:
        type: list
        elements: dict
        description: The LUNs.
        options:
          name: {type: str, required: true, description: Name of the LUN and of its file.}
          number: {type: int, required: true, description: Number of the LUN. It must never change.}
          serial: {type: str, required: true, description: 25 hexadecimal digits. The WWID ends with them.}
          bytes: {type: int, required: true, description: Size of the LUN.}
      san_target_initiators:
        type: list
        elements: dict
        description: The initiators that may log in.
        options:
          name: {type: str, required: true, description: iSCSI name of the initiator.}
          luns: {type: list, elements: int, required: true, description: Numbers of the LUNs that it sees.}
          user: {type: str, required: true, description: CHAP user of the initiator.}
          secret: {type: str, required: true, description: Name of the secret with its password.}
          target_user: {type: str, required: true, description: CHAP user of the target.}
          target_secret: {type: str, required: true, description: Name of the secret with its password.}
