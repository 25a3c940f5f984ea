// Roles of Paxos in Go under Synod's checker:
//
//	go build -o paxos . && synod check paxos --roles ./paxos
//
// An argument selects one of the roles in role.go instead. To run the roles against its vectors: ./paxos vectors FOLDER
package main

import (
	"bufio"
	"encoding/json"
	"log"
	"os"
)

// Question is one of the checker's, in either form: with self and state, or without.
type Question struct {
	ID    int             `json:"id"`
	Type  string          `json:"type"`
	Role  string          `json:"role"`
	Self  *Self           `json:"self"`
	State json.RawMessage `json:"state"`
	Event Event           `json:"event"`
}

// Event is what an actor is to do.
type Event struct {
	Type    string  `json:"type"`
	Value   string  `json:"value"`
	Message Message `json:"message"`
}

// take has a role do something, and returns what it sends.
func take(role Role, event Event) []any {
	send := []any{}
	if event.Type == "start" {
		return append(send, role.Start(event.Value)...)
	}
	return append(send, role.Receive(event.Message)...)
}

// serve answers the questions on standard input, as a program that is handed its state, or as one that keeps it.
// If make is nil, the program plays the role that hello names.
func serve(make func(Self) Role, kind string) {
	questions := bufio.NewScanner(os.Stdin)
	questions.Buffer(nil, 1<<20)
	answers := json.NewEncoder(os.Stdout)
	var role Role
	for questions.Scan() {
		var question Question
		check(json.Unmarshal(questions.Bytes(), &question))
		answer := fields{"id": question.ID}
		if question.Type == "hello" {
			if make == nil {
				make = findRole(question.Role)
			}
			answer["protocol"], answer["kind"], answer["restart"] = 1, kind, true
			check(answers.Encode(answer))
			continue
		}
		if question.Self != nil {
			role = make(*question.Self)
		}
		if question.State != nil {
			check(json.Unmarshal(question.State, role))
		}
		switch question.Type {
		case "restart":
			role.Restart()
		case "step":
			answer["send"] = take(role, question.Event)
		}
		answer["state"] = role
		check(answers.Encode(answer))
	}
}

func findRole(name string) func(Self) Role {
	make, isRole := Roles[name]
	if !isRole {
		log.Fatalf("%s: expected one of the roles in role.go", name)
	}
	return make
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	log.SetFlags(0)
	if len(os.Args) < 2 {
		serve(nil, "stateless")
		return
	}
	if os.Args[1] == "vectors" && len(os.Args) > 2 {
		runVectors(os.Args[2])
		return
	}
	kind := "stateless"
	if len(os.Args) > 2 {
		kind = os.Args[2]
	}
	serve(findRole(os.Args[1]), kind)
}
