module application

go 1.27.0

require incumbent v0.0.0

replace incumbent => ../../../clients/go
