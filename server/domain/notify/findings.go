package notify

import "github.com/nacre-server/nacre/server/base/finding"

// attemptsToReport is the number of failed attempts after which a pending notification is reported as a finding. These attempts take 35
// seconds, so a shorter outage of the receiver isn't reported.
const attemptsToReport = 4

// Findings reports the enabled notification targets that have a delivery that is still pending after attemptsToReport attempts, or
// whose latest delivery has failed for good since the target was last edited. It doesn't report an email that failed only for some
// recipients.
func (s *Service) Findings() (found []finding.Finding) {
	for _, t := range s.Targets() {
		latest := &Delivery{}
		for _, d := range s.Deliveries(t.Name) {
			if d.IsStuck() && d.Attempts >= attemptsToReport {
				latest = d
				break
			}
			if d.LastMs >= max(latest.LastMs, t.ModifiedMs) {
				latest = d
			}
		}
		fails := latest.Status == Failed || latest.Status == Pending && latest.Attempts >= attemptsToReport
		reachedSome := len(latest.Remaining) > 0
		if fails && !reachedSome && !t.Disabled {
			found = append(found, finding.TargetFails.New(t.Name, t.Name, latest.Reason))
		}
	}
	return found
}
