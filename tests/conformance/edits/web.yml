---
web:
  - {set: {web.shop.root: /var/www/other}, asks: web.shop.root}
