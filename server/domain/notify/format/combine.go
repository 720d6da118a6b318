package format

import "fmt"

// Combine returns one text for several notifications. It has their link if they share one, and otherwise `link`.
// fits is false if a chat would truncate it.
func Combine(texts []Text, language, link string) (all Text, fits bool) {
	title := "%d notifications"
	if language == "zh" {
		title = "%d 条通知"
	}
	all = Text{Title: fmt.Sprintf(title, len(texts)), Link: texts[0].Link, LinkText: texts[0].LinkText}
	for _, t := range texts {
		all.Lines = append(append(all.Lines, t.Title), t.Lines...)
		if t.Link != texts[0].Link {
			all.Link = link
		}
	}
	// WeCom has the lowest limit, and the escapes of Slack add the most.
	return all, len(slackEscape.Replace(all.words()))+len("\n")+len(all.Link) <= weComText
}
