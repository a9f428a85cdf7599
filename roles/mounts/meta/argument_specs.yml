---
argument_specs:
  main:
    short_description: Format empty block devices, mount them, and bind services to them
    options:
      mounts_filesystems:
        type: list
        elements: dict
        description: The file systems.
        options:
          device: {type: str, required: true, description: The block device. It must be empty or have this file system.}
          type: {type: str, required: true, choices: [ext4, xfs], description: Type of the file system.}
          uuid: {type: str, required: true, description: UUID of the file system.}
          directory: {type: str, description: 'The mount point. Without it, the device is shared with other nodes, and only formatted.'}
          options: {type: str, description: 'Mount options, separated by commas.'}
          provider: {type: str, description: 'The unit that attaches the device over the network, with its suffix.'}
          units: {type: list, elements: str, description: 'The units that do not start without the mount, with their suffixes.'}
