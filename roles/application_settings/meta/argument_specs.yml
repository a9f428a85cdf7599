---
argument_specs:
  main:
    short_description: Write the connection settings of applications
    options:
      application_settings_list:
        type: list
        elements: dict
        description: The applications of this node.
        options:
          name:
            type: str
            required: true
            description: Name of the application, and of its directory in /etc/cluster/applications.
          user:
            type: str
            required: true
            description: The account that can read the settings. It is created if it is missing.
          connections:
            type: list
            elements: dict
            required: true
            description: The databases, caches and shares that the application uses.
            options:
              section:
                type: str
                required: true
                description: The kind of service, such as databases.
              name:
                type: str
                required: true
                description: Name of the service.
              settings:
                type: dict
                required: true
                description: The settings, without the password. With `tls`, the application also gets the CA.
              secret:
                type: str
                required: true
                description: Name of the secret that has the password. Empty for none.
          secrets:
            type: dict
            required: true
            description: Names of further secrets, by the key that they have in the settings.
          restart:
            type: list
            elements: str
            required: true
            description: Units that are restarted after a change of the settings, if they are running.
