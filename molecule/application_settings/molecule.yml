---
# All settings are in .config/molecule/config.yml.
