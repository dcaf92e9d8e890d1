module application

go 1.21

require incumbent v0.0.0

replace incumbent => ../../../clients/go
