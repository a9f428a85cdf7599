---
# meta/argument_specs.yml describes the fields.
mounts_filesystems: []
