# Each manager has one member and one proxy. A task that moves would look like a leak on its new machine.
x-placed: &placed
  deploy:
    placement: {constraints: [node.role == manager], max_replicas_per_node: 1}

services:
  db: *placed
  pg: *placed
  pg-check: *placed
