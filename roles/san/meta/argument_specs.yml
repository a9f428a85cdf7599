---
argument_specs:
  main:
    short_description: Attach LUNs by iSCSI with multipath, and mount them
    options:
      san_initiator: {type: str, description: iSCSI name with which this node logs in.}
      san_iqn: {type: str, description: iSCSI name of the target.}
      san_portals: {type: list, elements: str, description: Address of the target on each path.}
      san_port: {type: int, description: Port of the portals.}
      san_chap:
        type: dict
        description: The credentials.
        options:
          user: {type: str, required: true, description: CHAP user of the initiator.}
          secret: {type: str, required: true, description: Name of the secret with its password.}
          target_user: {type: str, required: true, description: CHAP user of the target; empty without mutual CHAP.}
          target_secret: {type: str, required: true, description: Name of the secret with its password.}
      san_luns:
        type: list
        elements: dict
        description: The LUNs of this node.
        options:
          name: {type: str, required: true, description: The LUN appears as /dev/mapper/san-NAME.}
          wwid: {type: str, required: true, description: Its worldwide ID.}
          queues: {type: bool, required: true, description: Whether requests wait while no path works. Otherwise they fail.}
          key: {type: str, required: true, description: Key of this node for SCSI reservations; empty for none.}
      san_filesystems: {type: list, elements: dict, description: The file systems on the LUNs. The role `mounts` describes the fields.}
      san_iscsi_options: {type: dict, description: Further settings of iscsid.conf.}
      san_multipath_config: {type: str, description: Further sections of multipath.conf.}
      san_metrics_seconds: {type: int, description: Time between two updates of the metrics; 0 for none.}
