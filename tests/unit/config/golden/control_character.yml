targets: []
# end
ignored: yes
