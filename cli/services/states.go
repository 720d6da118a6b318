package services

import "fmt"

// States of an instance over all its services, as the API names them.
const (
	stateOnline        = "online"
	statePartlyOffline = "partlyOffline"
	stateDraining      = "draining"
	stateOffline       = "offline"
	stateUnknown       = "unknown"
	stateNoContact     = "noContact"
	stateFailing       = "failing"
)

// stateCounts has the numbers of instances by their state. An instance counts once, however many services it has.
type stateCounts map[string]int

func (c stateCounts) total() (sum int) {
	for _, count := range c {
		sum += count
	}
	return sum
}

// notOnline returns a text such as "2 offline" for each state other than online, the most serious first.
func (c stateCounts) notOnline() (texts []string) {
	for _, s := range []struct{ state, text string }{
		{stateFailing, "unhealthy"}, {stateNoContact, "without contact"}, {stateUnknown, "of unknown health"},
		{stateDraining, "draining"}, {statePartlyOffline, "partly offline"}, {stateOffline, "offline"},
	} {
		if c[s.state] > 0 {
			texts = append(texts, fmt.Sprint(c[s.state], " ", s.text))
		}
	}
	return texts
}

// stateText returns the word for a row whose own service is online, or "" if its whole instance is.
func stateText(state string) string {
	return map[string]string{
		stateFailing: "unhealthy", stateNoContact: "no contact", stateUnknown: "unknown",
		stateDraining: "draining", statePartlyOffline: "partly offline",
	}[state]
}
