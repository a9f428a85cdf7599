---
argument_specs:
  main:
    short_description: Run a member of a Corosync cluster
    options:
      corosync_cluster:
        type: str
        description: Name of the cluster.
      corosync_members:
        type: list
        elements: dict
        description: All members, each with name, id (1 to 65535) and addresses (by the number of the link, as text).
      corosync_links:
        type: list
        elements: int
        description: Numbers of the links, the preferred one first. Link N uses the UDP port 5405 plus N.
      corosync_token_milliseconds:
        type: int
        description: Time after which a silent member is lost.
      corosync_secret:
        type: str
        description: Name of the secret with the key, of at least 128 characters.
      corosync_realtime:
        type: bool
        description: Whether Corosync runs at real-time priority. Containers do not allow that.
      corosync_config:
        type: str
        description: Further sections for corosync.conf.
      corosync_restart_files:
        type: list
        elements: str
        description: Files whose change restarts Corosync and Pacemaker.
      corosync_catch_up:
        type: str
        description: Command that prints, as a JSON string, what a restarted member still lacks. The next one restarts when that is empty.
      corosync_quorum_device:
        type: str
        description: Address of the quorum device. Empty if there is none.
      corosync_device_milliseconds:
        type: list
        elements: int
        description: How long members wait for the quorum device, normally and while the membership changes.
      corosync_certificate:
        type: path
        description: Directory with cert.pem and key.pem for the quorum device. The certificate must have the cluster's name.
      corosync_authority:
        type: path
        description: Certificate of the CA that signed the quorum device's certificate.
