package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"path/filepath"
)

// runVectors tests the roles against what `synod vectors --out FOLDER` wrote.
func runVectors(folder string) {
	var manifest struct {
		Files []struct {
			File    string `json:"file"`
			Vectors int    `json:"vectors"`
			Self    struct {
				Self
				Role string `json:"role"`
			} `json:"self"`
		} `json:"files"`
	}
	text, err := os.ReadFile(filepath.Join(folder, "manifest.json"))
	check(err)
	check(json.Unmarshal(text, &manifest))
	for _, entry := range manifest.Files {
		file, err := os.Open(filepath.Join(folder, entry.File))
		check(err)
		lines := bufio.NewScanner(file)
		lines.Buffer(nil, 1<<20)
		for number := 1; lines.Scan(); number++ {
			var vector struct {
				Steps []struct {
					Type  string           `json:"type"`
					Event Event            `json:"event"`
					Send  []map[string]any `json:"send"`
					May   []map[string]any `json:"may"`
				} `json:"steps"`
			}
			check(json.Unmarshal(lines.Bytes(), &vector))
			role := Roles[entry.Self.Role](entry.Self.Self)
			for at, step := range vector.Steps {
				if step.Type == "restart" {
					role.Restart()
				} else if sent := bare(takeAndShow(role, step.Event)); !fits(sent, bare(step.Send), bare(step.May)) {
					log.Fatalf("%s: line %d: step %d: sends %v, expected %v", entry.File, number, at, sent, bare(step.Send))
				}
			}
		}
		check(lines.Err())
		fmt.Printf("%s: %d vectors passed\n", entry.File, entry.Vectors)
	}
}

// takeAndShow adds the decision by which a vector shows that a learner has learned, even if it informs nobody.
func takeAndShow(role Role, event Event) []any {
	learner, isLearner := role.(*Learner)
	mayLearn := isLearner && learner.Learned == nil
	sent := take(role, event)
	if mayLearn && learner.Learned != nil {
		return []any{Decision{*learner.Learned}}
	}
	return sent
}

// fits tells whether all that is needed is sent, and nothing but that and what may be sent as well.
func fits(sent, needed, free map[string]bool) bool {
	for text := range needed {
		if !sent[text] && !free[text] {
			return false
		}
	}
	for text := range sent {
		if !needed[text] && !free[text] {
			return false
		}
	}
	return true
}

// bare is what is sent as a set of texts, without sender and recipients.
func bare(messages any) map[string]bool {
	text, err := json.Marshal(messages)
	check(err)
	var sent []map[string]any
	check(json.Unmarshal(text, &sent))
	texts := map[string]bool{}
	for _, message := range sent {
		delete(message, "from")
		delete(message, "to")
		text, err := json.Marshal(message)
		check(err)
		texts[string(text)] = true
	}
	return texts
}
