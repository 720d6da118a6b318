package notify

// Status is the state of a delivery.
type Status string

// The states of a delivery.
const (
	Pending   Status = "pending"
	Delivered Status = "delivered"
	Failed    Status = "failed"
)

// Delivery is a message for a target with its state. It is immutable.
type Delivery struct {
	Target string `json:"-"`
	// ID stays the same when the delivery is retried. IDs sort by the time when the message was queued.
	ID      string  `json:"-"`
	Message Message `json:"message"`
	Status  Status  `json:"status"`
	// Attempts is the number of attempts so far. The other fields are about the last attempt.
	Attempts int `json:"attempts,omitempty"`
	// EarlierAttempts is how many of them were made before the retries began again, after a repair or on request.
	EarlierAttempts int `json:"earlierAttempts,omitempty"`
	// Repair is the target's last repair before the attempt.
	Repair Repair `json:"repair,omitzero"`
	// LastMs is when the last attempt began, and TookMs how long it took. NextMs is when the next one is due.
	LastMs int64 `json:"lastMs,omitempty"`
	TookMs int64 `json:"tookMs,omitempty"`
	NextMs int64 `json:"nextMs,omitempty"`
	// Code is the HTTP or SMTP status of the response, 0 for none.
	Code int `json:"code,omitempty"`
	// Reason is why the last attempt failed, or "" if it succeeded. It is also set if a mail failed for only some
	// recipients.
	Reason string `json:"reason,omitempty"`
	// Remaining are the recipients that haven't got a mail that the others have. Retries go only to them.
	Remaining []string `json:"remaining,omitempty"`
	// Alone means that this message must be sent on its own, because the chat service has refused a combined message that included it.
	Alone bool `json:"alone,omitempty"`
}

// Limits of the deliveries that are stored for each target.
const (
	// MaxPending is the number of pending deliveries at which stored events are deferred. Other messages can't wait,
	// and fail at five times this number.
	MaxPending = 200
	// MaxFinished is how many finished deliveries are kept.
	MaxFinished = 100
)

// ReasonFull is the reason of deliveries that failed because of MaxPending.
const ReasonFull = "too many messages are waiting for this target"
