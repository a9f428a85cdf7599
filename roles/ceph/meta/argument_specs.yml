---
argument_specs:
  main:
    short_description: Run the daemons of Ceph, and prepare its clients
    options:
      ceph_node:
        type: str
        required: true
        description: Name of this node in Ceph.
      ceph_address:
        type: str
        required: true
        description: Address at which the node's daemons listen.
      ceph_monitors:
        type: dict
        required: true
        description: Address of each monitor, by its node.
      ceph_ports:
        type: list
        elements: int
        description: First and last port of managers, OSDs and metadata servers.
      ceph_daemons:
        type: list
        elements: str
        description: Daemons of this node, out of mon, mgr, osd, mds and rgw.
      ceph_disks:
        type: list
        elements: str
        description: Disks of this node's OSDs. Only an empty disk is formatted.
      ceph_gateway:
        type: str
        description: Address of the S3 gateway; empty on other nodes.
      ceph_certificate:
        type: path
        description: Directory with the gateway's cert.pem and key.pem.
      ceph_layout:
        type: dict
        description: What all servers know of the cluster; see the README. Empty on a node without daemons.
      ceph_is_client:
        type: bool
        description: Whether the node gets a key for its shares and images.
      ceph_images:
        type: list
        elements: dict
        description: Images that the node may map. Each has a `name`, and the fields of an item of `mounts_filesystems`.
      ceph_is_drained:
        type: bool
        description: Whether the role waits until Ceph can do without this node.
      ceph_metrics_seconds:
        type: int
        description: Interval at which a monitor writes metrics; 0 for none.
