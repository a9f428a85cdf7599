---
argument_specs:
  main:
    short_description: Serve a Kerberos realm whose keys follow from the cluster's secrets
    options:
      kdc_realm: {type: str, description: Name of the realm.}
      kdc_address: {type: str, description: Address to listen on.}
      kdc_principals: {type: list, elements: str, description: The principals whose keys follow from the secret C(kerberos_key).}
      kdc_users: {type: dict, description: 'For each user, the name of the secret with their password.'}
