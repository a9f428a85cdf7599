"""What is computed from the declarations of all services: rules, stages, the inventory and the status page."""
