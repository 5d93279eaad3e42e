apiVersion: v2
name: shop
description: A web server and its cache, with the weaknesses that many charts have by default.
version: 1.0.0
