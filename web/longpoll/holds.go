package longpoll

import "sync"

// holdHeap is a heap of polls, ordered by the end of their hold time.
type holdHeap []*Poll

// add adds q and reports whether q now has the earliest deadline.
func (h *holdHeap) add(q *Poll) bool {
	*h = append(*h, q)
	q.heapIndex = int32(len(*h))
	h.up(len(*h) - 1)
	return q.heapIndex == 1
}

// remove removes q if it is in the heap.
func (h *holdHeap) remove(q *Poll) {
	if q.heapIndex == 0 {
		return
	}
	i, last := int(q.heapIndex)-1, len(*h)-1
	h.swap(i, last)
	(*h)[last] = nil
	*h = (*h)[:last]
	q.heapIndex = 0
	if i < last {
		h.down(i)
		h.up(i)
	}
}

func (h *holdHeap) swap(i, j int) {
	s := *h
	s[i], s[j] = s[j], s[i]
	s[i].heapIndex, s[j].heapIndex = int32(i)+1, int32(j)+1
}

func (h *holdHeap) up(i int) {
	for i > 0 {
		parent := (i - 1) / 2
		if (*h)[parent].deadline <= (*h)[i].deadline {
			return
		}
		h.swap(i, parent)
		i = parent
	}
}

func (h *holdHeap) down(i int) {
	for n := len(*h); ; {
		smallest := i
		for _, child := range [2]int{2*i + 1, 2*i + 2} {
			if child < n && (*h)[child].deadline < (*h)[smallest].deadline {
				smallest = child
			}
		}
		if smallest == i {
			return
		}
		h.swap(i, smallest)
		i = smallest
	}
}

// batchSize is the maximum number of polls that a writer takes at once. It is small so that even a short queue is
// spread across the writers.
const batchSize = 32

// queue contains the polls to respond to. Its length is limited by the number of waiting polls.
type queue struct {
	mu     sync.Mutex
	more   sync.Cond
	polls  []*Poll
	head   int
	idle   int
	closed bool
}

func (q *queue) init() { q.more.L = &q.mu }

func (q *queue) push(p *Poll) {
	q.mu.Lock()
	q.polls = append(q.polls, p)
	wake := q.idle > 0
	q.mu.Unlock()
	if wake {
		q.more.Signal()
	}
}

// take appends up to batchSize polls to batch. It blocks until there is at least one, and appends none if the
// queue is closed.
func (q *queue) take(batch []*Poll) []*Poll {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.head == len(q.polls) {
		if q.closed {
			return batch
		}
		q.idle++
		q.more.Wait()
		q.idle--
	}
	n := min(batchSize, len(q.polls)-q.head)
	batch = append(batch, q.polls[q.head:q.head+n]...)
	clear(q.polls[q.head : q.head+n])
	if q.head += n; q.head == len(q.polls) {
		q.head = 0
		if q.polls = q.polls[:0]; cap(q.polls) > 4096 {
			q.polls = nil
		}
	}
	return batch
}

func (q *queue) close() {
	q.mu.Lock()
	q.closed = true
	q.mu.Unlock()
	q.more.Broadcast()
}
