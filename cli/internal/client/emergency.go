package client

import "strings"

// EmergencyFlags are the flags of commands whose changes can skip a required approval or rollout.
type EmergencyFlags struct {
	Emergency string `placeholder:"REASON" help:"Skip the approval or rollout that the namespace requires, for this reason. Needs the permission e."`
}

// SendReason makes all further requests name an emergency, unless the reason is empty. A header has no line breaks.
func (c *Client) SendReason(reason string) { c.reason = strings.Join(strings.Fields(reason), " ") }
