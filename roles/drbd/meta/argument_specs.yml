---
argument_specs:
  main:
    short_description: Replicate disks between two members of Pacemaker with DRBD
    options:
      drbd_node:
        type: dict
        description: This node.
        options:
          name: {type: str, required: true, description: Its name in Pacemaker.}
          hostname: {type: str, required: true, description: Its host name.}
          address: {type: str, required: true, description: Its address for the replication.}
      drbd_resources:
        type: list
        elements: dict
        description: The resources of which this node has a copy.
        options:
          name: {type: str, required: true, description: Name of the resource.}
          minor: {type: int, required: true, description: Number of the device.}
          port: {type: int, required: true, description: Port of both nodes.}
          disk: {type: path, required: true, description: The disk of this node. It must be empty or have this resource.}
          disk_id:
            type: str
            required: true
            description: Sixteen hexadecimal digits without a leading zero. They mark a disk as a copy of this resource.
          filesystem: {type: str, required: true, choices: [ext4, xfs], description: The file system of a new resource.}
          peer:
            type: dict
            required: true
            description: The other node.
            options:
              name: {type: str, required: true, description: Its name in Pacemaker.}
              hostname: {type: str, required: true, description: Its host name.}
              address: {type: str, required: true, description: Its address for the replication.}
              disk: {type: path, required: true, description: Its disk.}
          net_options: {type: dict, description: Further options of the section `net`.}
          disk_options: {type: dict, description: Further options of the section `disk`.}
      drbd_secret:
        type: str
        description: Name of the secret with which the nodes authenticate each other.
      drbd_drained:
        type: bool
        description: Whether the node is on standby. Its disks are then left alone.
