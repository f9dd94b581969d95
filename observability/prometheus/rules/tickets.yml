groups:
  - name: concordat-tickets
    rules:
      # All members have the same tickets. The median ignores a member that lags or reports false values.
      - alert: TicketsUnsure
        expr: quantile by (swarm) (0.5, tickets_open{swarm!="", service="consensus-node", state="unsure"}) >= 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'Swarm {{ $labels.swarm }} has {{ $value }} tickets whose outcome is unknown'
          description: 'Until the executor or an operator settles these tickets, their cost stays reserved and any exclusive resource stays locked.'
          runbook: https://concordat.example/docs/operating/alerts.md#ticketsunsure

      # Most members must report the budget. Otherwise a Byzantine member could invent a budget and determine its median alone.
      - alert: BudgetNearlySpent
        expr: >-
          quantile by (swarm, budget) (0.5,
          (ticket_budget_spent{swarm!="", service="consensus-node"} + ticket_budget_reserved{swarm!="", service="consensus-node"})
          / (ticket_budget_limit{swarm!="", service="consensus-node"} > 0)) > 0.8
          and count by (swarm, budget) (ticket_budget_limit{swarm!="", service="consensus-node"})
          > on (swarm) group_left () count by (swarm) (tickets_oldest_asked_seconds{swarm!="", service="consensus-node"}) / 2
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the budget {{ $labels.budget }} of swarm {{ $labels.swarm }} is spent or reserved'
          description: 'Members reject any ticket whose maximum cost exceeds the remaining budget.'
          runbook: https://concordat.example/docs/operating/alerts.md#budgetnearlyspent

      - alert: NobodyVotes
        expr: quantile by (swarm) (0.5, tickets_oldest_asked_seconds{swarm!="", service="consensus-node"}) > 900
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: 'A ticket of swarm {{ $labels.swarm }} has waited {{ $value | humanizeDuration }} for votes'
          description: 'The requesting agent is waiting. The ticket lapses unless its approvers vote in time.'
          runbook: https://concordat.example/docs/operating/alerts.md#nobodyvotes
