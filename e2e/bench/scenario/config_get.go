package scenario

import (
	"math/rand/v2"

	"github.com/nacre-server/nacre/e2e/bench/load"
	"github.com/nacre-server/nacre/e2e/bench/openapi"
	"github.com/nacre-server/nacre/e2e/bench/payload"
	"github.com/nacre-server/nacre/e2e/bench/report"
)

func getHTTP(e *Env, res *report.Result) error {
	s, err := newHTTPStore(e)
	if err != nil {
		return err
	}
	return getLoad(e, res, s)
}

func getHTTPv3(e *Env, res *report.Result) error {
	s, err := newHTTPStore(e, openapi.V3)
	if err != nil {
		return err
	}
	return getLoad(e, res, s)
}

func queryGRPC(e *Env, res *report.Result) error {
	s, err := newGRPCStore(e)
	if err != nil {
		return err
	}
	return getLoad(e, res, s)
}

// getLoad reads random configurations and checks their contents.
func getLoad(e *Env, res *report.Result, s store) error {
	defer s.close()
	ids, texts, err := preload(e, s, e.opts.Configs)
	if err != nil {
		return err
	}
	e.runWorkers(res, func(w int) load.Worker {
		random := rand.New(rand.NewPCG(1, uint64(w)))
		return func(int) error {
			i := random.IntN(len(ids))
			got, err := s.get(w, ids[i])
			if err != nil {
				return err
			}
			return payload.Same(ids[i], got, texts[i])
		}
	})
	e.cleanup(len(ids), func(i int) error { return s.remove(i, ids[i]) })
	return nil
}

// preload publishes n configurations, and waits until reads return them.
func preload(e *Env, s store, n int) (ids, texts []string, err error) {
	for i := range n {
		ids = append(ids, e.name("read", i))
		texts = append(texts, payload.Of(ids[i], i, e.opts.Size))
	}
	if err := e.setup(n, func(i int) error { return s.publish(i, ids[i], texts[i]) }); err != nil {
		return nil, nil, err
	}
	err = e.each(n, func(i int) error {
		return e.eventually(func() error {
			got, err := s.get(i, ids[i])
			if err != nil {
				return err
			}
			return payload.Same(ids[i], got, texts[i])
		})
	})
	return ids, texts, err
}
