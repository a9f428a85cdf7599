---
# The applications of this node. meta/argument_specs.yml describes their fields.
application_settings_list: []
