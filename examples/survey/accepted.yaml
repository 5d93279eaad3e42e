- object: statefulset/cache
  cause: single replica
  reason: the shop works without its cache, only more slowly
