package notify

// Mark records that the event of a rollout or incident was turned into messages. It is stored in the row of a condition.
type Mark struct {
	Type Type
	ID   string
}

// IncidentMark is the type of the marks of incidents. No target selects it.
const IncidentMark Type = "incident.mark"

func (t Type) isOfMark() bool { return t == IncidentMark || t.IsOfRollout() }

func (m Mark) row() *Condition { return &Condition{Type: m.Type, ID: m.ID} }

// Marks returns the stored marks.
func (s *Service) Marks() map[Mark]bool {
	all := make(map[Mark]bool)
	for _, c := range valuesOf[Condition](s.state, conditionPrefix) {
		if c.Type.isOfMark() {
			all[Mark{c.Type, c.ID}] = true
		}
	}
	return all
}

// HasMark reports whether a mark is stored.
func (s *Service) HasMark(m Mark) bool { return s.state.Row(conditionPrefix+m.row().Key()) != nil }

// AddMark stores a mark with the update.
func (u *Update) AddMark(m Mark) { u.Began = append(u.Began, m.row()) }

// DeleteMark deletes a mark with the update.
func (u *Update) DeleteMark(m Mark) { u.Ended = append(u.Ended, m.row()) }
