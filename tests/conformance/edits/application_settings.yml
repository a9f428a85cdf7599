---
database:
  - {set: {applications.shop.secrets: [cookie_key]}, asks: applications.shop.secrets.session_key}
  - {rename: {applications.shop: store}, asks: applications.shop.secrets.session_key}
