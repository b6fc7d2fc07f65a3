# Where the cluster is comes from outside: LOCKSTEP_ENDPOINTS=10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379
lockstep:
  prefix: shop/
  config:
    # `kv put shop/flags/orders.paused true` pauses orders in all instances.
    prefix: flags/
    # The shop also starts while the cluster is down, and uses the flags' defaults until they arrive.
    optional: true

management:
  endpoint:
    health:
      probes:
        enabled: true
      group:
        readiness:
          include: readinessState, lockstep
      show-components: always
  endpoints:
    web:
      exposure:
        include: health, metrics
