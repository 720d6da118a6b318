package apitypes

import "time"

// CallerCache is how long callers may go on calling an instance that is offline. It is the default cache time of Spring Cloud
// LoadBalancer 4 (spring.cloud.loadbalancer.cache.ttl), the longest of the common callers.
const CallerCache = 35 * time.Second
