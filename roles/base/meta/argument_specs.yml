---
argument_specs:
  main:
    short_description: Prepare a node for all other roles
    options:
      base_hostname:
        type: str
        description: Name of this node, without a domain.
      base_domain:
        type: str
        description: Domain of the cluster. It is also the name of the cluster's block in /etc/hosts.
      base_hosts:
        type: list
        elements: dict
        description: All nodes and virtual addresses, for /etc/hosts.
        options:
          address:
            type: str
            required: true
            description: IP address.
          names:
            type: list
            elements: str
            required: true
            description: Host names for the address, with the fully qualified name first.
      base_packages:
        type: list
        elements: str
        description: Packages to install, in one transaction. Their services do not start before they are configured.
      base_repositories:
        type: list
        elements: dict
        description: Additional package repositories.
        options:
          name:
            type: str
            required: true
            description: Name of the repository. It is also used in the names of its files on the node.
          uri:
            type: str
            required: true
            description: URL of the repository.
          suite:
            type: str
            required: true
            description: Suite of the repository. For a flat repository, a directory that ends with a slash. Empty for RPM packages.
          components:
            type: list
            elements: str
            required: true
            description: Components of the repository, for example main. Empty for a flat repository.
          key:
            type: str
            required: true
            description: Path of the repository's ASCII-armoured public key on the control machine.
          origin:
            type: str
            required: true
            description: Host name in the URL. Packages are pinned by it. Empty for a directory on the node.
          packages:
            type: list
            elements: str
            required: true
            description: Name patterns of the packages that may be installed from the repository. An empty list allows all packages.
          priority:
            type: int
            required: true
            description: Pin priority of those packages.
      base_repositories_of_roles:
        type: list
        elements: str
        description: Names of repositories that other roles manage. This role does not remove them.
      base_bundle:
        type: bool
        description: Whether packages come only from the bundle that `cluster up` has copied to the node.
      base_sysctl:
        type: dict
        description: Kernel settings by name.
      base_timezone:
        type: str
        description: Name of the timezone, such as Etc/UTC. If empty, the node keeps its own.
      base_locale:
        type: str
        description: Default locale, such as C.UTF-8. If empty, the node keeps its own.
      base_has_applications:
        type: bool
        description: Whether the node has the settings of an application. If not, the role deletes those that it finds.
      base_units:
        type: list
        elements: str
        description: Units that the node needs. The role stops other units that `cluster` has set up, unless this list is empty.
      base_removable_units:
        type: list
        elements: str
        description: The role has a built-in list of units that it stops if they are not in base_units. These units are added to that list.
      base_admin_user:
        type: str
        description: Administrator's account. It has sudo privileges, and Ansible also logs in with it.
      base_admin_keys:
        type: list
        elements: str
        description: Public keys that are added to the administrator's account. Existing keys are kept.
      base_install_mb:
        type: int
        description: Free space in MB that each disk must have if packages must be installed.
      base_spare_mb:
        type: int
        description: Free space in MB that each disk must have if all packages are already installed.
      base_clock_tolerance:
        type: int
        description: Maximum difference from the control machine's clock, in seconds.
