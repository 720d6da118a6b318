package transport

import "iter"

// maxIdleStacks is the number of stacks that a stackPool keeps.
const maxIdleStacks = 64

// stackPool lends grown stacks to goroutines, so that their own keep the minimum size of 2 KiB. Handling a
// request would grow the stack of a connection to 8 KiB, and Go never shrinks it below 4 KiB.
//
// A stack belongs to a coroutine. Switching to it doesn't involve the scheduler and wakes no thread.
type stackPool chan *stack

type stack struct {
	task   func(*Conn)
	conn   *Conn
	resume func() (struct{}, bool)
	stop   func()
}

func newStackPool() stackPool { return make(stackPool, maxIdleStacks) }

// run calls task(c) on a borrowed stack and returns when it is done. The task may block.
func (p stackPool) run(task func(*Conn), c *Conn) {
	var s *stack
	select {
	case s = <-p:
	default:
		s = newStack()
	}
	s.task, s.conn = task, c
	s.resume()
	s.task, s.conn = nil, nil
	select {
	case p <- s:
	default:
		s.stop()
	}
}

func newStack() *stack {
	s := &stack{}
	s.resume, s.stop = iter.Pull(func(yield func(struct{}) bool) {
		for more := true; more; more = yield(struct{}{}) {
			s.task(s.conn)
		}
	})
	return s
}

// close ends the idle coroutines.
func (p stackPool) close() {
	close(p)
	for s := range p {
		s.stop()
	}
}
